# The first bug is accepted, and the second is then added. This list was written before any pair had run.
# The bugs are described in test/bugs/store.py and raft/main.go.

# The same symptom
- {store: one-node, first: tail, second: wipe}
- {store: one-node, first: tail, second: drop}
- {store: one-node, first: warm, second: cache}
- {store: one-node, first: crash-lease, second: crash-index}
- {store: raft, first: stale-cache, second: candidate-read}

# Different symptoms
- {store: one-node, first: crash-index, second: wipe}
- {store: raft, first: stale-cache, second: crash-deposed}
- {store: raft, first: crash-recovery, second: retry-twice}
- {store: raft, first: crash-recovery, second: race-1ms}
- {store: raft, first: candidate-read, second: crash-recovery}
