system:
  name: stamped
  build: .
  command: [/store, '{node}', '{nodes:{peer}:8080,,}']
  environment: {STAMPS: counted}
  workloads: [rw-kv]
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv/{key}', ok: {status: 200, value: body}, not-found: 404}
      write: {request: {method: PUT, path: '/kv/{key}', body: '{value}'}, ok: 200}
workload: rw-kv
