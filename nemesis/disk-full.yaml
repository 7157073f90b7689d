hypothesis: >
  A write that does not fit on the disk is not acknowledged. A node with a full disk rejects writes or exits, and
  recognises half-written data when there is room again.
steps:
  - wait: 400ms..1s
  - {fault: disk-full, freeBytes: 0, target: one, for: 1s..2s}
