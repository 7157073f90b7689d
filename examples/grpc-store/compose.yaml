# Three etcd members with the JSON gateway switched off, so that clients can use only gRPC.
x-member: &member
  build: .
  expose: [2379]
  volumes: [/data]
  environment:
    ETCD_DATA_DIR: /data/etcd
    ETCD_ENABLE_GRPC_GATEWAY: 'false'
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: kv1=http://kv1:2380,kv2=http://kv2:2380,kv3=http://kv3:2380
services:
  kv1:
    <<: *member
    command: etcd --name kv1 --advertise-client-urls http://kv1:2379 --initial-advertise-peer-urls http://kv1:2380
  kv2:
    <<: *member
    command: etcd --name kv2 --advertise-client-urls http://kv2:2379 --initial-advertise-peer-urls http://kv2:2380
  kv3:
    <<: *member
    command: etcd --name kv3 --advertise-client-urls http://kv3:2379 --initial-advertise-peer-urls http://kv3:2380
