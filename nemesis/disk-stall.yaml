hypothesis: >
  Acknowledged writes survive a kill during a disk stall. The disk of a node stalls briefly, and the node is killed
  meanwhile: what it had not written yet is gone, and must not have been acknowledged.
steps:
  - wait: 400ms..1s
  - {fault: disk-stall, kill: true, target: one, for: 200ms..400ms}
