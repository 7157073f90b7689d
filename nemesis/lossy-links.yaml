hypothesis: >
  Lost messages make the system slow, but never incorrect. Messages that must arrive are sent again, and count once.
steps:
  - wait: 400ms..1s
  - {fault: loss, probability: 0.1..0.5, for: 1s..2500ms}
