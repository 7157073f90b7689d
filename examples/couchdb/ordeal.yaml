# npx ordeal run examples/couchdb/ordeal.yaml
system:
  compose: compose.yaml
  nodes: [couch1, couch2, couch3]
  jobs: [cluster-setup]
  data: /data
  connection: {user: admin, password: relax-example}
  # Two nodes may each accept a write to the same revision, so CouchDB is not linearizable.
  workloads: [conflicts, write-once]
  client:
    port: 5984
    functions:
      prepare: {request: PUT /albums, ok: [201, 412]}
      # With r=1 and w=1, a node serves its clients on either side of a partition.
      read: {request: 'GET /albums/{key}?r=1', ok: {status: 200, value: $.title}, not-found: 404}
      # 202 and 409 stay unlisted: after either, some replicas may have the document.
      write:
        - {request: 'GET /albums/{key}?r=1', ok: [200, 404], keep: {revision: $._rev}}
        - {request: {method: PUT, path: '/albums/{key}?w=1', body: {title: '{value}', _rev: '{revision}'}}, ok: 201}
consistency: eventual
fault: partition-random-halves
rate: 30
time-limit: 20s
converge-within: 30s
