hypothesis: The messages that a purge keeps can be read from disk.
steps:
  - wait: 2s
  - {fault: maintenance, task: purge, target: one, every: 1s, for: 3s}
  - wait: 1s
  - {fault: kill, target: one, for: 500ms}
