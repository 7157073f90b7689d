hypothesis: >
  No combination of network faults causes a violation. Like swarm, but without faults of processes: links are cut, also
  in one direction only, and messages are lost, delayed, duplicated and reordered.
swarm: {choose: 2..5, gap: 300ms..1s, at-once: 2}
faults:
  - {fault: partition, shape: random-halves, for: 1s..2500ms}
  - {fault: partition, shape: isolate, target: primaries, for: 1s..2500ms}
  - {fault: partition, shape: majorities-ring, for: 1s..2500ms}
  - {fault: partition, shape: bridge, for: 1s..2500ms}
  - {fault: partition, shape: one-way, target: one, for: 1s..2s}
  - {fault: loss, probability: 0.1..0.5, for: 1s..3s}
  - {fault: delay, delay: 50ms..300ms, jitter: 0ms..200ms, for: 1s..3s}
  - {fault: duplicate, probability: 0.2..0.8, for: 1s..3s}
  - {fault: reorder, probability: 0.2..0.6, within: 20ms..150ms, for: 1s..3s}
