hypothesis: >
  A node that has lost its disk must not vote, serve requests or lead as if it still had its data. It learns everything
  again from a majority. Not every system promises to survive this without an operator.
steps:
  - wait: 500ms..1s
  - {fault: wipe, target: one, for: 1s..2s}
  - wait: 4s..6s
