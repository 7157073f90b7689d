hypothesis: >
  No acknowledged write is lost with a leader that dies when none of its followers is in sync with it. It needs a second
  nemesis that isolates the leader, such as isolate-primary-long.
steps:
  - wait: 400ms..1s
  - {fault: kill, target: primaries, when: primary-alone, for: 4s..5s}
  - wait: 15s..20s
