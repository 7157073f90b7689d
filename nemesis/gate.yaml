hypothesis: >
  The system survives the three most common faults, one at a time. The network is split, the leader is paused, and the
  leader is killed, each time until another node has taken over.
overlap: false
steps:
  - wait: 400ms..800ms
  - {fault: partition, shape: random-halves, for: 1s..2s}
  - wait: 800ms..1200ms
  - {fault: pause, target: primaries, for: 800ms..1600ms, until: failover}
  - wait: 800ms..1200ms
  - {fault: kill, target: primaries, for: 800ms..1200ms, until: failover}
  - wait: 1s
