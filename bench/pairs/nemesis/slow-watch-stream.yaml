hypothesis: A watch stream may send more slowly than its events arrive.
steps:
  - wait: 1s
  - {fault: hold, target: one, function: '*mvcc.ReportEventReceived', nth: 1, count: 1000, hold: 150ms, for: 18s}
