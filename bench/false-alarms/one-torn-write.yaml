hypothesis: A node recovers from a power loss during writeback.
steps:
  - wait: 1s..1500ms
  - {fault: torn-write, target: all, for: 500ms}
  - wait: 1m
