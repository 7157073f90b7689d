hypothesis: >
  An upgrade can be tried on one node and rolled back. That node works with the others for a while and goes back to
  their version, and nothing that was acknowledged is lost. Needs to know the other version: upgrade-to.
steps:
  - wait: 500ms..1s
  - {fault: rolling-upgrade, target: one, back: true, for: 3s..5s}
