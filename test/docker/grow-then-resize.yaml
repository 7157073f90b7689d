hypothesis: A cluster that has grown beyond its founders can shrink and grow again.
steps:
  - wait: 500ms
  - {fault: grow, for: 6s}
  - {fault: resize, target: minority, for: 12s}
