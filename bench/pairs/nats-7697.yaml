# https://github.com/nats-io/nats-server/pull/7697
# A compaction of the stream drops a block's cache without its lock. A lookup in that block then panics.
x-pair: {group: unseen, unconfirmed: not tried yet, message: cacheLookup}
system: nats
workload: lin-kv
nemesis: [snapshot-transfer, hold]
time-limit: 60s
cases:
  - name: buggy
    settings: {version: 2.12.3}
    expect: {verdict: fail, anomaly: node-died}
  - name: fixed
    settings: {version: 2.12.4}
    expect: pass
