hypothesis: >
  When the leader is cut off from the other nodes, or killed, another takes over and nothing is lost. The store has time
  to recover after each fault. A bare `ordeal run` uses this.
overlap: false
steps:
  - wait: 1s
  - {fault: partition, shape: isolate, target: primaries, for: 1500ms..2s}
  - wait: 1500ms
  - {fault: kill, target: primaries, for: 1s}
  - wait: 1500ms
