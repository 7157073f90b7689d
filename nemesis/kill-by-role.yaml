hypothesis: >
  Every acknowledged write survives the death of the leader and of a follower. They are killed in turn, and are back
  soon, so that they find what they were working on.
steps:
  - wait: 600ms..1s
  - {fault: kill, target: primaries, for: 400ms..800ms}
  - wait: 600ms..1s
  - {fault: kill, target: followers, for: 400ms..800ms}
