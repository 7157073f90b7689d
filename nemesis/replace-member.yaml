hypothesis: >
  Members can be replaced under load. One leaves permanently, and comes back without data as a new member, which learns
  everything from the others.
steps:
  - wait: 500ms..1s
  - {fault: replace-member, target: one, for: 1s..3s}
  - wait: 5s..6s
