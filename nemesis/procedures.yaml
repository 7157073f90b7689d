hypothesis: >
  A replicated store keeps its guarantees when a partition or a kill interrupts a procedure: a change of members, a transfer of
  leadership, a shard move, a snapshot or an upgrade. Nodes restart soon afterwards, and get a chance to lead.
rounds: [procedures]
