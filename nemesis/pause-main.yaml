hypothesis: >
  A node whose main process alone is paused (SIGSTOP) must not act on stale state when it resumes. The other processes
  of its container go on, and may answer for it.
steps:
  - wait: 400ms..1s
  - {fault: pause, means: main, target: one, for: 800ms..2s}
