hypothesis: A lookup in a block may be slow while the stream is compacted.
steps:
  - wait: 1s
  - fault: hold
    target: all
    task: purge
    sweep: true
    function: |
      *(*msgBlock).msgFromBuf*
      *(*fileStore).compact*
    hold: 50ms
    for: 10s
