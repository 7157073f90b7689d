hypothesis: A member whose log cannot be synced has every write again after its restart.
steps:
  - wait: 2s
  - {fault: io-error, target: one, phase: running, call: sync, file: '*/log.*', error: EIO, for: 2500ms}
