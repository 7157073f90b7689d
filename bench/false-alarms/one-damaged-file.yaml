hypothesis: A damaged file on one node costs at most that node.
steps:
  - wait: 1s..1500ms
  - {fault: corrupt-file, target: one, for: 500ms}
  - wait: 1m
