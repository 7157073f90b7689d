hypothesis: >
  A node that crashes repeatedly does no harm to the others. A recovery that is interrupted by the next crash must leave
  the log intact.
steps:
  - wait: 400ms..1s
  - {fault: restart-loop, target: one, period: 800ms..2s, for: 4s..6s}
