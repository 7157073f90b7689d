# Three shards, each with a primary and one replica. Reads may be stale, but no acknowledged write may be lost.
system:
  name: opensearch
  image: opensearch-store
  nodes: 3
  command: [start, '{index}', '{peer}']
  environment: {OPENSEARCH_JAVA_OPTS: -Xms384m -Xmx384m -XX:TieredStopAtLevel=1}
  files:
    /opt/env/libexec/opensearch/config/opensearch.yml: |
      node.name: {node}
      path.data: /data
      http.host: 0.0.0.0
      transport.host: 127.0.1.{index}
      discovery.seed_hosts: [127.0.1.1, 127.0.1.2, 127.0.1.3]
      cluster.initial_cluster_manager_nodes: [n1, n2, n3]
      node.store.allow_mmap: false
      action.auto_create_index: false
      cluster.routing.rebalance.enable: none
      cluster.routing.allocation.disk.threshold_enabled: false
      cluster.fault_detection.leader_check.timeout: 1s
      cluster.fault_detection.leader_check.retry_count: 2
      cluster.fault_detection.follower_check.timeout: 1s
      cluster.fault_detection.follower_check.retry_count: 2
  data: /data
  ready: {http: /, within: 3m}
  primary: {request: 'GET /_cat/cluster_manager?local=true&format=json', json: {'$[0].node': '{node}'}}
  setup: searchctl form
  membership:
    list: searchctl list
    drain: searchctl drain $ORDEAL_MEMBER
    stop-first: true
    remove: 'true'
    add: searchctl admit
    replicate: searchctl wait
  maintenance:
    tasks:
      flush: curl -fsS -X POST localhost:9200/kv/_flush
      transfer-leadership: searchctl step-down
    move-shard:
      owner: searchctl owner $ORDEAL_KEY
      command: searchctl move $ORDEAL_KEY $ORDEAL_MEMBER
  client:
    port: 9200
    functions:
      read: {request: 'GET /kv/_doc/{key}?preference=_local', ok: {status: 200, value: $._source.value}, not-found: {json: {$.found: false}}}
      write: {request: {method: PUT, path: '/kv/_doc/{key}?timeout=2s', body: {value: '{value}'}}, ok: [200, 201]}
      delete: {request: 'DELETE /kv/_doc/{key}?timeout=2s', ok: {body: '"result":"(deleted|not_found)"'}}
consistency: last-write-wins
