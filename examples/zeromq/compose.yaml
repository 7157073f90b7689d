x-replica: &replica
  build: .
  environment:
    REPLICATION: ${REPLICATION:-catch-up}   # or pubsub
    PEERS: a b c
  expose: [8080]
  volumes: [/data]

services:
  a: {<<: *replica, hostname: a}
  b: {<<: *replica, hostname: b}
  c: {<<: *replica, hostname: c}
