hypothesis: A node recovers from a failed call, from a crash that tears its last write, and from a power loss under load.
steps:
  - wait: 800ms..1s
  - {fault: io-error, target: one, phase: running, file: '*.wal', for: 1s}
  - wait: 4s
  - {fault: crash-point, target: one, phase: running, call: sync, unsynced: tear, for: 3s}
  - wait: 3s
  - {fault: torn-write, target: all, for: 2s}
  - wait: 1m
