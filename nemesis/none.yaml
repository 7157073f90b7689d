hypothesis: >
  Without faults every response is correct, and all replicas agree. A system that fails here needs no fault to fail.
steps: []
