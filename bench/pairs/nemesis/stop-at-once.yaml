hypothesis: A server that is restarted before its first write can read what it writes afterwards.
steps:
  - {fault: terminate, target: one, for: 500ms}
  - wait: 5s
