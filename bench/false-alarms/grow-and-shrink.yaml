hypothesis: A cluster of three can admit a fourth member, and then lose and regain one.
steps:
  - wait: 500ms..1s
  - {fault: grow, for: 3s}
  - wait: 5s
  - {fault: resize, target: one, for: 5s}
  - wait: 1m
