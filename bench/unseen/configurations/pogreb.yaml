system:
  image: unseen/pogreb:0.10.1
  nodes: 1
  data: /data
  maintenance: {tasks: {compact: compact}}
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv?key={key}', ok: {status: 200, value: body}, not-found: 404}
      write: {request: {method: PUT, path: '/kv?key={key}', body: '{value}'}, ok: 200}
      delete: {request: 'DELETE /kv?key={key}', ok: 200}
