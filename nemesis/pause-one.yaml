hypothesis: >
  A node that is paused must not act on stale state when it resumes. For the node no time has passed: its lease, its
  lock and its term still look valid.
steps:
  - wait: 400ms..1s
  - {fault: pause, target: one, for: 800ms..2s}
