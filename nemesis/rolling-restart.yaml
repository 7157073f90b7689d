hypothesis: >
  The store stays consistent while its Kubernetes pods are replaced one at a time.
steps:
  - wait: 400ms..1s
  - {fault: rolling-restart, target: all, for: 10s}
  - wait: 4s
