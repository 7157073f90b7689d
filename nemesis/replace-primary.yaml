hypothesis: >
  The leader can be replaced under load. It leaves with its data, so the others must have all that it has acknowledged.
steps:
  - wait: 500ms..1s
  - {fault: replace-member, target: primaries, for: 1s..3s}
  - wait: 5s..6s
