hypothesis: >
  An isolated follower must not serve reads from its local copy, and must not depose the leader when it returns with a
  higher term. Like partition-one, but never hits the leader.
steps:
  - wait: 400ms..1s
  - {fault: partition, shape: isolate, target: followers, for: 1s..2500ms}
