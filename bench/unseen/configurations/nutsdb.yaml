system:
  image: unseen/nutsdb:0.12.6
  nodes: 1
  data: /data
  maintenance: {tasks: {compact: compact}}
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv?key={key}', ok: {status: 200, value: body}, not-found: 404}
      write: {request: {method: PUT, path: '/kv?key={key}', body: '{value}'}, ok: 200}
      delete: {request: 'DELETE /kv?key={key}', ok: 200}
      cas: {request: {method: POST, path: '/kv?key={key}', body: '{from}|{to}'}, ok: 200, refused: 409}
      create: {request: {method: POST, path: '/kv?key={key}', body: '{value}'}, ok: 200, refused: 409}
      scan: {request: 'GET /scan?key={prefix}', ok: {status: 200, value: $}}
      batch: {request: {method: POST, path: /batch, body: {'{key}': '{value}', '{key2}': '{value}'}}, ok: 200}
