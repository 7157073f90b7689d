hypothesis: An index that is built slowly still has every row.
steps:
  - wait: 500ms
  - {fault: hold, target: one, task: reindex, function: heap_beginscan, nth: 1, count: 1000, hold: 300ms, for: 43s}
