hypothesis: >
  No order of faults causes a violation. Each run mixes faults of processes and of the network, aimed at the leader or
  at another node. In episodes, it is for bugs that need two or three of them in the right order.
swarm: {choose: 3..9, gap: 100ms..800ms, at-once: 2}
faults:
  - {fault: partition, shape: isolate, target: primaries, for: 500ms..2500ms}
  - {fault: partition, shape: isolate, target: followers, for: 500ms..2500ms}
  - {fault: kill, target: one, for: 200ms..1500ms}
  - {fault: kill, target: majority, for: 200ms..1s}
  - {fault: pause, target: primaries, for: 500ms..2s}
  - {fault: pause, target: followers, for: 500ms..2s}
  - {fault: loss, probability: 0.3, for: 1s..2s}
  - {fault: delay, delay: 100ms, jitter: 50ms, for: 1s..2s}
  - {fault: duplicate, probability: 0.3, for: 1s..2s}
