system:
  name: checkpoint
  build: .
  command: [python3, -B, /store/checkpoint.py]
  nodes: 1
  data: /data
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv/{key}', ok: {status: 200, value: body}, not-found: 404}
      write: {request: {method: PUT, path: '/kv/{key}', body: '{value}'}, ok: 200}
workload: rw-kv
converge-within: 2s
