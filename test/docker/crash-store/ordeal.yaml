# npx ordeal audit test/docker/crash-store/ordeal.yaml --fault crash-state
system:
  name: crash-store
  build: .
  nodes: 1
  data: /data
  environment: {VARIANT: correct}
  ready: /set
  client:
    port: 8080
    functions:
      add: {request: 'PUT /set/{value}', ok: 200}
      read: {request: 'GET /set', ok: {status: 200, value: $.value}}
workload: g-set
rate: 40
converge-within: 2s
