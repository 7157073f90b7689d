hypothesis: A scan that is slow to reach its index still sees every conflict.
steps:
  - wait: 500ms
  - {fault: hold, target: one, function: btgetbitmap, nth: 1, count: 1000000, hold: 20ms, for: 88s}
