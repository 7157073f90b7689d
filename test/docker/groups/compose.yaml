x-redis: &redis
  build: ../../../src/stores/redis/cluster/image
  profiles: [redis]
x-etcd: &etcd
  build: ../../../src/stores/etcd/cluster/image
  profiles: [etcd]
  expose: [2379]
  command: >-
    bash -c 'exec etcd --name $$HOSTNAME --data-dir /data/etcd --initial-cluster-state $$(cat /state || echo new)
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$$HOSTNAME:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$$HOSTNAME:2380
    --initial-cluster meta1=http://meta1:2380,meta2=http://meta2:2380,meta3=http://meta3:2380'
x-postgres: &postgres
  build: ../../../src/stores/postgres/cluster/image
  profiles: [postgres]
  expose: [5432]

services:
  a: {<<: *redis, expose: [7001], command: --protected-mode no --port 7001 --dir /tmp --repl-diskless-sync-delay 0}
  b: {<<: *redis, expose: [7002], command: --protected-mode no --port 7002 --replicaof a 7001}
  sentinel:
    <<: *redis
    expose: [26379]
    entrypoint: sh -c 'printf "sentinel %s\n" "resolve-hostnames yes" "monitor m a 7001 1" >/s.conf; exec redis-sentinel /s.conf'
  idle: {<<: *redis, profiles: []}
  job: {<<: *redis, profiles: [], command: --version}
  meta1: {<<: *etcd, hostname: meta1}
  meta2: {<<: *etcd, hostname: meta2}
  meta3: {<<: *etcd, hostname: meta3}
  primary: {<<: *postgres, command: postgres -D /var/lib/postgresql/empty -h 0.0.0.0}
  standby:
    <<: *postgres
    command: sh -c 'until pg_basebackup -h primary -D /tmp/pg -R -c fast -N; do sleep 1; done; exec postgres -D /tmp/pg -h 0.0.0.0'
  stuck:
    <<: *postgres
    command: >-
      sh -c 'until pg_basebackup -h primary -D /tmp/pg -R -c fast -N; do sleep 1; done;
      exec postgres -D /tmp/pg -h 0.0.0.0 -c recovery_min_apply_delay=1h'
