# https://github.com/apache/zookeeper/pull/2154
# A follower that loses its leader leaves its log writer running. What that still writes is in the log, but never applied.
x-pair: {group: unseen, unconfirmed: not tried yet}
system: zookeeper
workload: g-set
nemesis: [disk-stall, kill]
time-limit: 60s
cases:
  - name: buggy
    settings: {version: 3.8.4}
    expect: {verdict: fail, anomaly: [not-converged, lost-write]}
  - name: fixed
    settings: {version: 3.9.4}
    expect: pass
