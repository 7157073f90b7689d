hypothesis: >
  Writes that were acknowledged while a server was paused can be read when it is back. The pause outlasts many keys, so no
  later write covers their loss.
steps:
  - wait: 1s
  - {fault: pause, target: n1, for: 10s}
  - wait: 60s
