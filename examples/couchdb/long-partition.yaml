hypothesis: Both sides of a partition accept writes, and agree on the winners afterwards.
steps:
  - wait: 2s
  - {fault: partition, shape: isolate, target: one, for: 14s}
  - wait: 4s
