hypothesis: >
  A lost response does not mean that the request failed. Clients lose contact with a node while the nodes can still
  reach each other. The request may have taken effect, but only once, and it must not be reported as failed.
steps:
  - wait: 400ms..1s
  - {fault: cut-clients, direction: out, target: one, for: 800ms..2s}
  - wait: 400ms..1s
  - {fault: cut-clients, direction: both, target: one, for: 800ms..2s}
