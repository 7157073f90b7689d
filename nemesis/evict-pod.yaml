hypothesis: >
  Evicting a Kubernetes pod, as a node drain does, loses no acknowledged write.
steps:
  - wait: 400ms..1s
  - {fault: evict-pod, target: one, for: 1s..2s}
  - wait: 2s
