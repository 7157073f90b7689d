hypothesis: >
  A cluster is upgraded under load, one node at a time, and no acknowledged write is lost. Needs to know the other
  version: upgrade-to.
steps:
  - wait: 500ms..1s
  - {fault: rolling-upgrade, target: all, pause: 500ms..2s, for: 8s..10s}
