hypothesis: >
  A majority keeps working without the others, and no acknowledged write is lost when a minority is killed.
steps:
  - wait: 400ms..1s
  - {fault: kill, target: minority, for: 1s..2s}
