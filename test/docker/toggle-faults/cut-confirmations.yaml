hypothesis: >
  An order is executed once, however often it is delivered. The stock service still gets orders from the broker, but
  cannot confirm them to the order service, so it acknowledges none.
steps:
  - wait: 1s
  - {fault: loss, probability: 1, target: n2, port: 8080, for: 4s}
  - wait: 60s
