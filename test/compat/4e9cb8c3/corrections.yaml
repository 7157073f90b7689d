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
- changelog: An incident begins at the last read that showed the data
  cases: values/judge/*
  change:
    - value.diagnosis.findings.linearizable.cases.incident.from 731826098 -> 1130917631; value.diagnosis.findings.linearizable.cases.incident.to 5081824289 -> 2267535474; value.diagnosis.findings.linearizable.cases.incident.from 2364947199 -> 2543571629; value.diagnosis.findings.linearizable.cases.incident.to 5062039846 -> 5060159280; value.diagnosis.findings.linearizable.cases.incident.from 2451281492 -> 2593063186; value.diagnosis.findings.linearizable.cases.incident.to 5138956150 -> 5092183447
    - value.diagnosis.findings.linearizable.cases.incident.from 2713373684 -> 2856648870
    - value.diagnosis.findings.cases.incident.from 3015964091 -> 3209979895
    - value.diagnosis.findings.linearizable.cases.incident.from 900 -> 1500
    - value.diagnosis.findings.linearizable.cases.incident.from 700 -> 500
  count: 5
