hypothesis: >
  The system survives the loss of any one node, if it has time to repair its copies before the next. A node is isolated,
  one is paused and one is killed, with a rest after each. The last rest is the longest, because a slow restart shortens
  it.
overlap: false
steps:
  - wait: 400ms..800ms
  - {fault: partition, shape: isolate, target: one, for: 1200ms..1600ms}
  - wait: 3500ms
  - {fault: pause, target: one, for: 1200ms..1600ms}
  - wait: 3500ms
  - {fault: kill, target: one, for: 800ms..1200ms}
  - wait: 8s
