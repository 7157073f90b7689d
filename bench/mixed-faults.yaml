# Each store with its default settings, under a mix of the faults that its page in docs/stores says it survives. No run may fail.
#
#     npx ordeal run bench/mixed-faults.yaml --runs 10
time-limit: 15s
cases:
  - name: memcached-ring
    system: memcached-ring
    nemesis: [cut-clients, pause-one, starve-cpu]
    expect: pass
  - name: redis-cluster
    system: redis-cluster
    nemesis: [move-shards, kill-one, pause-one, partition-one]
    expect: pass
  - name: consul
    system: consul
    nemesis: [kill-one, pause-one, partition-one]
    expect: pass
  - name: services
    system: services
    nemesis: [kill-one, pause-one, partition-one]
    expect: pass
  - name: mongodb
    system: mongodb
    nemesis: [kill-one, pause-one, partition-one]
    expect: pass
    time-limit: 24s
  - name: ferretdb
    system: ferretdb
    nemesis: [kill-one, pause-one, cut-clients]
    expect: pass
