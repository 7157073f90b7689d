hypothesis: A follower may still be writing its log when it elects the next leader.
steps:
  - wait: 2500ms
  - {fault: io-error, target: n2, phase: running, call: sync, file: '*/log.*', error: none, delay: 3500ms, nth: 1, count: 1, for: 4s}
  - wait: 1m
