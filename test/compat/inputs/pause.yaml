hypothesis: A pause loses nothing.
steps:
  - wait: 700ms
  - {fault: pause, target: one, for: 600ms}
  - wait: 10s
