system:
  name: openraft
  image: openraft-store
  nodes: 3
  command: [openraft-store, '{index}', '{nodes:{peer}:8080,,}', /data]
  data: /data
  ready: /status
  primary: {request: 'GET /status', json: {$.role: leader}}
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv/{key}', ok: {status: 200, value: $.value}, not-found: 404, fail: [503]}
      write: {request: {method: PUT, path: '/kv/{key}', body: {value: '{value}'}}, ok: 204, fail: [503]}
      cas: {request: {method: POST, path: '/kv/{key}', body: {from: '{from}', to: '{to}'}}, ok: 204, refused: 409, not-found: 404, fail: [503]}
      delete: {request: 'DELETE /kv/{key}', ok: 204, fail: [503]}
workload: lin-kv
claims:
  except:
    - {guarantees: [durability, convergence, recovery], under: wipe, reason: OpenRaft's FAQ forbids erasing a member}
