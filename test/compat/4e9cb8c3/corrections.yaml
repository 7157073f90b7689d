# Results of this release that were wrong, and that the changelog lists. ../comparison/corrections.mjs describes an entry.
- changelog: Reads of values that nobody wrote exit with 1 again
  cases: histories/rw-kv*/every-read-*
  change: exit 64 -> 1
  count: 3
- changelog: marks a final read again
  cases: histories/field/*.final?=*
  change: [exit 64 -> 0, exit 64 -> 3]
  count: 35
# Without a history of nights, the id of a crash that nothing excuses comes from its fingerprint.
- changelog: An ordinary log line before a silent abort is no longer part of the fingerprint
  cases: crashes/*/silent/*/then-access
  change: stored "new" -> "not tested"; others 0 -> 1
  count: 2
- changelog: 1.4.0 cannot read format 7
  cases: types/switch/Plan.version
  change: compiles true -> false
  count: 1
- changelog: A recovered Go panic identifies the exit that follows it
  cases: crashes/*/go-recovered/*/then-several
  change: stored "new" -> "not tested"; others 0 -> 1
  count: 2
- changelog: only places a cursor passes again
  cases: runs/scan-cursor-*/correct
  change: exit 1 -> 0
  count: 2
- changelog: fails if a message got two different responses for one request id
  cases: values/*checker*
  change: [value.at-least-once.anomalies.length 3 -> 4, value.anomalies.length 3 -> 4]
  count: 2
- changelog: fails if a message got two different responses for one request id
  cases: values/*workload*
  change:
    - value.queue.ownCheckers.at-least-once.anomalies.length 3 -> 4
    - value.ownCheckers.at-least-once.anomalies.length 3 -> 4
  count: 2
