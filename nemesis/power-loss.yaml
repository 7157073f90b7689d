hypothesis: >
  Acknowledged writes are synced to disk, not just handed to the operating system. The machine of one node loses its
  power, and with it everything that was not synced.
steps:
  - wait: 400ms..1s
  - {fault: power-loss, target: one, for: 800ms..2s}
