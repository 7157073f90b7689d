# Stores that keep their promises. Any episode that fails is a false alarm.
#
#     node bench/endurance/episodes.mjs 10m
cases:
  - {name: toy, system: toy, nodes: 3, nemesis: swarm-mixed}
  - {name: etcd, system: etcd}
  - {name: redis, system: redis, workload: lin-kv, nemesis: [kill-one, pause-one, cut-clients]}
  - {name: etcd-set, system: etcd, workload: g-set, nemesis: [kill-one, partition-primary]}
  - {name: consul, system: consul, nemesis: [kill-one, pause-one, partition-one]}
  - {name: redis-append, system: redis, workload: append, nemesis: [kill-one, pause-one, cut-clients]}
  - {name: redis-cluster, system: redis-cluster, nemesis: [move-shards, kill-one, pause-one, partition-one]}
  - {name: memcached, system: memcached}
  - {name: memcached-counter, system: memcached, workload: cas-counter}
  - {name: memcached-ring, system: memcached-ring}
  - {name: postgres, system: postgres, nemesis: [kill-one, pause-one, cut-clients]}
  - {name: postgres-bank, system: postgres, workload: bank, nemesis: [kill-one, pause-one, cut-clients]}
  - {name: mariadb, system: mariadb, workload: lin-kv, nemesis: [kill-one, pause-one, cut-clients]}
  - {name: services, system: services}
