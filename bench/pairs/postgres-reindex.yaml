# https://www.postgresql.org/docs/release/14.4/
# Pruning ignores the snapshots of REINDEX CONCURRENTLY. The new index lacks a row that is updated and pruned during both scans.
x-pair: {group: development, unconfirmed: one run passed at an eighth of its rate}
system: postgres
workload: lin-kv
# Only full pages are pruned.
rate: 2000
nemesis: nemesis/slow-reindex.yaml
time-limit: 20s
cases:
  - name: buggy
    settings: {version: '14.3'}
    expect: {verdict: fail, anomaly: [lost-write, stale-read, stale-or-lost]}
  - name: fixed
    settings: {version: '14.5'}
    expect: pass
