# The store of ordeal.yaml, with changes of members and transfers of leadership.
system:
  name: raftkv
  image: raftkv
  nodes: 3
  command: [raftkv, '{index}', '{nodes:{peer}:7000,,}', /data]
  environment: {MUTANT: none}
  data: /data
  ready: /status
  primary: {request: 'GET /status', json: {$.role: leader}}
  membership:
    list: raftkv list
    remove: raftkv remove $ORDEAL_MEMBER_ADDRESS
    files: {/etc/raftkv-join: join}
    add: raftkv add $ORDEAL_MEMBER_ADDRESS
    replicate: raftkv wait $ORDEAL_MEMBER_ADDRESS
  maintenance:
    tasks:
      transfer-leadership: raftkv transfer-leadership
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
    - {guarantees: [durability, convergence, recovery], under: [wipe], reason: a voter that lost its disk must rejoin as a new member}
