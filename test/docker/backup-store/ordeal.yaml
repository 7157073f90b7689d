system:
  build: .
  nodes: 2
  environment: {NODE: '{node}'}
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv/{key}', not-found: 404, ok: {status: 200, value: body}}
      write: {request: {method: PUT, path: '/kv/{key}', body: '{value}'}, ok: [200]}
workload: rw-kv
consistency: eventual
rate: 20
