hypothesis: >
  A broken connection does not mean that the request failed. Connections of clients are reset while the nodes stay up.
  A request in flight takes effect at most once, and an open transaction is rolled back.
steps:
  - wait: 400ms..1s
  - {fault: reset-clients, every: 100ms..400ms, for: 1s..2s}
