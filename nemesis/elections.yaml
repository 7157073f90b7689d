hypothesis: >
  A replicated store keeps its guarantees through many changes of leader and of majority. Each fault lasts until it has had
  its effect. Some clients wait through a failover, and others read each acknowledged write on every node.
rounds:
  [isolate-leader, pause-leader, kill-leader, catch-up, rotation, duel,
   duel, chase, catch-up, duel, random, duel, chase, duel, random, chase]
