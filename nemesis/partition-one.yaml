hypothesis: >
  An isolated node must not acknowledge writes, and must not serve reads from its local copy. Most published failures of
  this kind need nothing more than this.
steps:
  - wait: 400ms..1s
  - {fault: partition, shape: isolate, target: one, for: 1s..2s}
