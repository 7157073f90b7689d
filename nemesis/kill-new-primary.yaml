hypothesis: >
  A leader that dies right after its election loses no data: what it inherited is still with a majority. It needs a
  second nemesis that makes the nodes elect another leader, such as partition-primary.
steps:
  - wait: 400ms..1s
  - {fault: kill, target: primaries, when: new-primary, for: 1s..2s}
