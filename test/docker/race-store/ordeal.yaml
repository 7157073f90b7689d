# npx ordeal run test/docker/race-store/ordeal.yaml --fault hold
system:
  name: race-store
  build: .
  command: [/store]
  nodes: 1
  data: /data
  environment: {VARIANT: race}
  ready: /set
  client:
    port: 8080
    functions:
      add: {request: 'PUT /set/{value}', ok: 200}
      read: {request: 'GET /set', ok: {status: 200, value: $}}
workload: g-set
rate: 60
converge-within: 2s
