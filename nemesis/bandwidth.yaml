hypothesis: >
  A slow network makes the system slow, but never incorrect. Messages queue up and arrive late and in bursts. Heartbeats
  wait behind data, so a busy node looks dead to the others.
steps:
  - wait: 400ms..1s
  - {fault: bandwidth, rateKbit: 32..256, for: 1s..2500ms}
