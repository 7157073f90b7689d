hypothesis: A backend that is slow to load an index learns that it has become ready.
steps:
  - wait: 500ms
  - fault: hold
    target: one
    task: reindex
    sweep: true
    function: |
      index_concurrently_build
      GetIndexAmRoutine
      validate_index
    hold: 150ms
    for: 38s
