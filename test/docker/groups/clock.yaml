hypothesis: The store does not depend on the wall clock.
steps:
  - wait: 500ms
  - {fault: clock, offset: 1m, target: 'db:all', for: 2s}
