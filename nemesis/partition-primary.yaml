hypothesis: >
  An isolated leader notices in time that it is no longer the leader. Until then it must not acknowledge writes, and
  must not serve reads from its local copy.
steps:
  - wait: 400ms..1s
  - {fault: partition, shape: isolate, target: primaries, for: 1s..2500ms}
