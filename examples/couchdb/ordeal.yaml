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
      read: {request: 'GET /albums/{key}', ok: {status: 200, value: $.title}, not-found: 404}
      # An isolated node responds with 202. 409 stays unlisted, because some replicas may have accepted the write.
      write:
        - {request: 'GET /albums/{key}', ok: [200, 404], keep: {revision: $._rev}}
        - {request: {method: PUT, path: '/albums/{key}', body: {title: '{value}', _rev: '{revision}'}}, ok: [201, 202]}
consistency: eventual
fault: ./long-partition.yaml
rate: 30
time-limit: 20s
