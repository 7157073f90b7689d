# npx ordeal run examples/compose-store/ordeal.yaml
system:
  compose: docker-compose.yml
  nodes: [a, b, c]
  data: {a: /data}          # kept when the member is killed
  primary: {request: 'GET /status', json: {$.role: primary}}    # for faults that aim at the leader
  client:
    port: 8080
    functions:              # an answer that is not listed means that the outcome is unknown
      read:  {request: 'GET /kv/{key}', ok: {status: 200, value: $.value}, not-found: null}
      write: {request: {method: PUT, path: '/kv/{key}', body: {value: '{value}'}}, ok: 204, fail: [503]}
      cas:   {request: {method: POST, path: '/kv/{key}', body: {from: '{from}', to: '{to}'}}, ok: 204, refused: 409, fail: [503]}
workload: lin-kv
fault: [partition-random-halves, kill-one]
time-limit: 15s
