# https://www.postgresql.org/docs/release/13.5/
# A backend that is loading an index into its cache misses that REINDEX CONCURRENTLY has made it ready, and adds no rows to it.
x-pair: {group: unseen, unconfirmed: not tried yet}
system: postgres
workload: lin-kv
nemesis: [maintenance, hold]
time-limit: 60s
cases:
  - name: buggy
    settings: {version: '13.2'}
    expect: {verdict: fail, anomaly: [lost-write, stale-read, stale-or-lost]}
  - name: fixed
    # Debian's PostgreSQL 15.
    settings: {version: image}
    expect: pass
