hypothesis: A follower may miss the last proposals of a leader.
steps:
  - wait: 2s
  - {fault: partition, shape: isolate, target: n1, for: 1500ms}
  - wait: 1m
