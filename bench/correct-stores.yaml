# Stores that keep their promises. Any episode that fails is a false alarm.
#
#     node bench/endurance/episodes.mjs 10m
cases:
  - {name: toy, system: toy, nodes: 3, nemesis: swarm-mixed}
  - {name: etcd, system: etcd}
  - {name: redis, system: redis, workload: lin-kv, nemesis: [kill-one, pause-one, cut-clients]}
