hypothesis: A scan that is slow to take its predicate lock still sees every conflict.
steps:
  - wait: 500ms
  - {fault: hold, target: one, function: btgetbitmap, nth: 1, count: 1000000, hold: 10ms, for: 18s}
