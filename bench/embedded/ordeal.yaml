# One embedded store behind a thin HTTP server. IMAGE names one of those that build.sh makes.
system:
  image: embedded/${IMAGE}
  nodes: 1
  data: /data
  client:
    port: 8080
    functions:
      read: {request: 'GET /kv?key={key}', ok: {status: 200, value: body}, not-found: 404}
      write: {request: {method: PUT, path: '/kv?key={key}', body: '{value}'}, ok: 200}
      delete: {request: 'DELETE /kv?key={key}', ok: 200}
public: [IMAGE]
