public: [STORE_IMAGE]
system:
  compose: compose.yaml
  nodes: [n1]
  data: /data
  ready: 8080
  client:
    port: 8080
    functions:
      add: {request: 'PUT /set/{value}', ok: 200}
      read: {request: 'GET /set', ok: {status: 200, value: $.value}}
workload: g-set
rate: 40
converge-within: 2s
seed: 1
