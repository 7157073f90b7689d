hypothesis: A member may die when it has committed the last batch of a compaction, but not yet the mark that it has finished.
steps:
  - wait: 1s
  - {fault: hold, target: one, task: compact, function: '*mvcc.(*hashStorage).Store', nth: 1, kill: true, for: 300ms}
