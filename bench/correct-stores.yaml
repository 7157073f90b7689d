# Stores that keep their promises. Any episode that fails is a false alarm.
#
#     npx ordeal run bench/correct-stores.yaml --episodes 2000
cases:
  - {name: toy, system: toy, nodes: 3, nemesis: swarm-mixed}
  - {name: etcd, system: etcd}
  - {name: redis, system: redis, workload: lin-kv, nemesis: [kill-one, pause-one, cut-clients]}
