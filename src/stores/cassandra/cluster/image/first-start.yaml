# A node that is started once, while the image is built. Two of its ports are the same, so it ends when it would begin to serve.
cluster_name: first
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
commitlog_sync: periodic
commitlog_sync_period: 10000ms
num_tokens: 1
initial_token: 0
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters: [{seeds: 127.0.0.1}]
listen_address: 127.0.0.1
rpc_address: 127.0.0.1
storage_port: 9042
native_transport_port: 9042
