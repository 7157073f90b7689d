hypothesis: >
  Work that a partition interrupts resumes soon after healing. Like partition-random-halves, but with enough time in
  between for connections that nobody closes: TCP may wait as long again as it was cut off before it tries again.
steps:
  - wait: 500ms..1s
  - {fault: partition, shape: random-halves, for: 1s..2s}
  - wait: 1500ms..3s
