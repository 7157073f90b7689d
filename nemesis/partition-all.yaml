hypothesis: >
  The cluster converges after a brief total partition, such as a switch restart. Meanwhile the leader has written to its
  own log what nobody else has heard of, and they need time to sort that out.
steps:
  - wait: 500ms..1s
  - {fault: partition, shape: all, for: 1500ms..2s}
  - wait: 6s..7s
