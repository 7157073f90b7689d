hypothesis: >
  A node whose Kubernetes pod is deleted returns with its data, and the others find it at its new address.
steps:
  - wait: 400ms..1s
  - {fault: delete-pod, target: one, for: 1s..2s}
  - wait: 2s
