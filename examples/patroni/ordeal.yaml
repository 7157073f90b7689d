# npx ordeal run examples/patroni/ordeal.yaml                      passes
# SYNCHRONOUS=false npx ordeal run examples/patroni/ordeal.yaml    loses acknowledged writes
system:
  compose: compose.yaml
  client: postgres
  groups:
    db:
      nodes: [pg1, pg2, pg3]
      data: /data
      ready: {within: 2m}
      formed: test $(curl -s pg{1,2,3}:8008/patroni | grep -o '"streaming"' | wc -l) = 2
    etcd:
      nodes: [etcd1, etcd2, etcd3]
      data: /data
      clients: false
      protocol: etcd
settings: {reads: primary}   # a standby can show a commit that a failover discards
workload: g-set
fault: [isolate-primary-long, kill-one@etcd]
slower: 2
rate: 30
time-limit: 20s
converge-within: 1m
