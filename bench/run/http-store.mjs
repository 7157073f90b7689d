/** A key-value store in memory, for `cost.mjs`: `node http-store.mjs PORT`. */
import { createServer } from 'node:http';

const values = new Map();

function respond(method, key, body) {
  if (method === 'GET') return values.has(key) ? [200, { value: values.get(key) }] : [404, {}];
  if (method === 'DELETE') values.delete(key);
  else values.set(key, JSON.parse(body).value);
  return [200, {}];
}

createServer((request, response) => {
  let body = '';
  request.on('data', piece => (body += piece));
  request.on('end', () => {
    const [status, result] = respond(request.method, request.url, body);
    response.statusCode = status;
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(result));
  });
}).listen(Number(process.argv[2]), '127.0.0.1');
