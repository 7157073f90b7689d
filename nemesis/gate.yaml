hypothesis: >
  The system survives the three most common faults, one at a time. The network is split, a node is paused, and a node is
  killed, all within the few seconds of a CI gate.
overlap: false
steps:
  - wait: 400ms..800ms
  - {fault: partition, shape: random-halves, for: 1s..2s}
  - wait: 800ms..1200ms
  - {fault: pause, target: one, for: 800ms..1600ms}
  - wait: 800ms..1200ms
  - {fault: kill, target: one, for: 800ms..1200ms}
  - wait: 1s
