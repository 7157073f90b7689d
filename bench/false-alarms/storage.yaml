hypothesis: A node recovers from a failed call, a crash between two calls, and a crash that tears its last write.
steps:
  - wait: 800ms..1s
  - {fault: io-error, target: one, phase: running, for: 600ms}
  - wait: 500ms
  - {fault: crash-point, target: one, phase: running, for: 600ms}
  - wait: 800ms
  - {fault: torn-write, target: all, for: 400ms}
  - wait: 1m
