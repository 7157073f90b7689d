# A node of GlusterFS is cut off for 8 s and more. Without a quorum, the mounts on both sides go on after 2 s, and create and write the same
# files. Afterwards these are in split brain: nobody can read what was acknowledged. With a quorum only the majority goes on.
system: glusterfs
workload: file-register
nemesis: partition-one
slower: 8
time-limit: 18s
cases:
  - name: bad
    settings: {quorum-type: none, favorite-child-policy: none}
    # Split brain does not heal.
    converge-within: 5s
    expect: {verdict: fail, anomaly: unreadable}
  - name: good
    settings: {quorum-type: auto, favorite-child-policy: none}
    expect: pass
