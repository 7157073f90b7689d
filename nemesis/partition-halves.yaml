hypothesis: >
  Two halves that cannot reach each other never both act as the whole cluster. The side without a majority must not
  acknowledge writes, and must not serve reads from its local copy.
steps:
  - wait: 400ms..1s
  - {fault: partition, shape: halves, for: 1s..2s}
