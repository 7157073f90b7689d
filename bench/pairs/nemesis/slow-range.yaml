hypothesis: A read may outlast its client.
steps:
  - wait: 500ms
  - {fault: hold, target: one, function: '*mvcc.(*storeTxnRead).Range', nth: 1, count: 1000, hold: 300ms, for: 5s}
