hypothesis: >
  No combination of faults causes a violation. Each run takes a few of these faults and repeats them, two at a time.
  What one run omits can reveal what it would have hidden.
swarm: {choose: 2..4, gap: 300ms..1s, at-once: 2}
faults:
  - {fault: partition, shape: random-halves, for: 1s..2500ms}
  - {fault: partition, shape: isolate, target: primaries, for: 1s..2500ms}
  - {fault: partition, shape: majorities-ring, for: 1s..2500ms}
  - {fault: partition, shape: bridge, for: 1s..2500ms}
  - {fault: kill, target: one, for: 500ms..1500ms}
  - {fault: kill, target: all, for: 400ms..1s}
  - {fault: pause, target: primaries, for: 800ms..2s}
  - {fault: pause, target: minority, for: 800ms..2s}
