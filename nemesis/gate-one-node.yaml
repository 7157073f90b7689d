hypothesis: >
  A single node survives being killed and being paused. Like gate, but without the partition, which needs several nodes.
overlap: false
steps:
  - wait: 600ms..1s
  - {fault: kill, target: one, for: 800ms..1200ms}
  - wait: 1s..2s
  - {fault: pause, target: one, for: 800ms..1600ms}
