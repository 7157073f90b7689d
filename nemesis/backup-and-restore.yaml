hypothesis: >
  A backup that is taken under load can be restored, and exactly what was written after it is lost. Needs the workload restored-set.
overlap: false
steps:
  - wait: 800ms..1s
  - {fault: backup, target: one, for: 1s}
  - wait: 3s..4s
  - {fault: restore, for: 2s}
  - wait: 1s..1500ms
