hypothesis: >
  The cluster can grow under load. With five nodes, three found it, and the other two join one after the other.
steps:
  - wait: 500ms..1s
  - {fault: grow, for: 6s..7s}
