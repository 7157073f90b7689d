name: couchdb

x-node: &node
  build: .
  expose: [5984]
  volumes: [/data]
  healthcheck: {test: [CMD, curl, -fs, 'http://localhost:5984/_up'], interval: 1s, retries: 60}

x-environment: &environment
  COUCHDB_USER: admin
  COUCHDB_PASSWORD: relax-example
  COUCHDB_SECRET: 5f3c9a7e1d2b4c68
  # net_ticktime: nodes give up on an unreachable peer after 4 s instead of 60.
  # Without the last three flags, idle schedulers spin, and three nodes starve a small machine.
  ERL_FLAGS: -setcookie example -kernel net_ticktime 4 +sbwt none +sbwtdcpu none +sbwtdio none

services:
  couch1:
    <<: *node
    environment: {<<: *environment, NODENAME: couch1.cluster}
    networks: {default: {aliases: [couch1.cluster]}}
  couch2:
    <<: *node
    environment: {<<: *environment, NODENAME: couch2.cluster}
    networks: {default: {aliases: [couch2.cluster]}}
  couch3:
    <<: *node
    environment: {<<: *environment, NODENAME: couch3.cluster}
    networks: {default: {aliases: [couch3.cluster]}}
  # A database that is created before the nodes have joined has only one copy.
  cluster-setup:
    build: .
    depends_on:
      couch1: {condition: service_healthy}
      couch2: {condition: service_healthy}
      couch3: {condition: service_healthy}
    environment: *environment
    command:
      - sh
      - -ec
      - |
        ask() { curl -fsS -u $$COUCHDB_USER:$$COUCHDB_PASSWORD "$$@"; }
        for node in couch2 couch3; do
          ask -X PUT couch1:5984/_node/_local/_nodes/couchdb@$$node.cluster -d '{}'
        done
        for node in couch1 couch2 couch3; do
          until [ $$(ask $$node:5984/_membership | grep -o couchdb@ | wc -l) = 6 ]; do sleep 0.2; done
        done
        ask -X PUT couch1:5984/_users
