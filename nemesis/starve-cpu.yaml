hypothesis: >
  A node that is too slow is not dead. Its heartbeats and responses are late, and its decisions must still be valid when
  they take effect, not only when it began to make them.
steps:
  - wait: 400ms..1s
  - {fault: cpu, cpus: 0.02..0.1, target: one, for: 1s..2500ms}
  - wait: 400ms..1s
  - {fault: cpu, cpus: 0.02..0.1, target: primaries, for: 1s..2500ms}
