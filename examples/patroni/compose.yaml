x-etcd: &etcd
  build: .
  command: >-
    bash -c 'exec etcd --name $$HOSTNAME
    --advertise-client-urls http://$$HOSTNAME:2379 --initial-advertise-peer-urls http://$$HOSTNAME:2380'
  environment:
    ETCD_DATA_DIR: /data/etcd
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  expose: [2379]

x-postgres: &postgres
  build: .
  command: bash -c 'PATRONI_CONFIGURATION=$${TEMPLATE//HOST/$$HOSTNAME} exec patroni'
  environment:
    TEMPLATE: |
      scope: example
      name: HOST
      etcd3: {hosts: 'etcd1:2379,etcd2:2379,etcd3:2379'}
      restapi: {listen: '0.0.0.0:8008', connect_address: 'HOST:8008'}
      postgresql:
        listen: 0.0.0.0:5432
        connect_address: HOST:5432
        data_dir: /data/postgres
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
        basebackup: {checkpoint: fast}
        pg_hba: [local all all trust, host all all all trust, host replication all all trust]
        remove_data_directory_on_rewind_failure: true
      bootstrap:
        initdb: [{wal-segsize: '1'}]
        dcs:
          synchronous_mode: ${SYNCHRONOUS:-true}
          synchronous_mode_strict: true
          # Much shorter than in production, so that a failover fits into a short fault.
          ttl: 7
          loop_wait: 1
          retry_timeout: 3
          postgresql: {use_pg_rewind: true}
  expose: [5432, 8008]
  depends_on: [etcd1, etcd2, etcd3]

services:
  etcd1: {<<: *etcd, hostname: etcd1}
  etcd2: {<<: *etcd, hostname: etcd2}
  etcd3: {<<: *etcd, hostname: etcd3}
  pg1: {<<: *postgres, hostname: pg1}
  pg2: {<<: *postgres, hostname: pg2}
  pg3: {<<: *postgres, hostname: pg3}
