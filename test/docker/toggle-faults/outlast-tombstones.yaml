hypothesis: >
  A key that is deleted while one replica is away stays deleted when that replica returns with the old value.
steps:
  - wait: 5s
  - {fault: partition, shape: isolate, target: one, for: 12s}
  - wait: 5s
