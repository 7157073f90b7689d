hypothesis: A member recovers if the record that overflows its log file is torn.
steps:
  - wait: 1s
  - {fault: crash-point, target: one, phase: running, call: resize, file: 'member/wal/*', nth: 1, moment: before, unsynced: tear, for: 28s}
