hypothesis: A follower that is stopped while it catches up from a snapshot continues after its restart.
steps:
  - wait: 6s
  - {fault: snapshot-transfer, target: n3, for: 3s}
  - wait: 50ms..1500ms
  - {fault: terminate, target: n3, for: 1s}
