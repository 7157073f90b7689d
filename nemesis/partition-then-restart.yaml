hypothesis: >
  No acknowledged write is lost when a node is isolated long enough for all others to notice. Some clusters get stuck
  when the two sides meet, so everything is restarted afterwards, as an operator would do.
steps:
  - wait: 500ms..1s
  - {fault: partition, shape: isolate, target: one, for: 7s..8s}
  - wait: 6s
  - {fault: kill, target: all, for: 500ms}
  - wait: 6s
