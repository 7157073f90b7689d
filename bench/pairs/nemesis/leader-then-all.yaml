hypothesis: What the members serve after a failover is what they have on disk.
steps:
  - wait: 3200ms
  - {fault: kill, target: n3, for: 4s}
  - wait: 5s
  - {fault: kill, target: all, for: 500ms}
  - wait: 1m
