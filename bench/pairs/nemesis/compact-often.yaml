hypothesis: A watcher that a compaction passes is told so.
steps:
  - {fault: maintenance, task: compact, target: one, every: 200ms, for: 20s}
