hypothesis: >
  Every acknowledged write survives a partition, a pause, and the death of some nodes. They come in turn and with rests between
  them, because HDFS would do too little work if they overlapped.
steps:
  - wait: 1200ms..1600ms
  - {fault: partition, shape: isolate, target: one, for: 1s..1500ms}
  - wait: 1s..1400ms
  - {fault: pause, target: one, for: 1s..1500ms}
  - wait: 1s..1400ms
  - {fault: kill, target: random, for: 400ms..800ms}
  - wait: 2s
