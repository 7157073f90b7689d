hypothesis: A snapshot transfer, and the maintenance after it, change nothing that clients see.
steps:
  - wait: 200ms..400ms
  - {fault: snapshot-transfer, target: followers, for: 1s..1500ms}
  - wait: 200ms..400ms
  - {fault: maintenance, target: all, for: 1s}
  - wait: 1m
