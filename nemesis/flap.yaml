hypothesis: >
  A flapping link causes delays, but loses no acknowledged write. Each cut is long enough for doubts about the leader,
  and may be over before the next one is elected.
steps:
  - wait: 400ms..1s
  - {fault: flap, target: one, down: 100ms..600ms, up: 100ms..600ms, for: 1500ms..2500ms}
