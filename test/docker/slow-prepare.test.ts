/**
 * The setup request of an HTTP client, such as CREATE TABLE, may be slow and fail when it is repeated.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const server = `
import time
from http.server import *
tables = []
class Handler(BaseHTTPRequestHandler):
    def respond(self, status, body=''):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())
    def do_POST(self):
        if tables: return self.respond(500, 'the table exists')
        tables.append([])
        time.sleep(4)
        self.respond(200)
    def do_PUT(self):
        tables[0].append(int(self.path[1:]))
        self.respond(200)
    def do_GET(self): self.respond(200, str(tables[0]))
ThreadingHTTPServer(('', 8080), Handler).serve_forever()`;

test('a slow prepare is awaited, and not sent again', async () => {
  using workplace = new Workplace();
  const functions = {
    prepare: { request: 'POST /', ok: 200 },
    add: { request: 'PUT /{value}', ok: 200 },
    read: { request: 'GET /', ok: { status: 200, value: '$' } },
  };
  const image = { name: 'crash-store', build: join(import.meta.dirname, 'crash-store') };
  const system = {
    ...image,
    nodes: 1,
    volumes: ['./store.py:/store.py:ro'],
    ready: 8080,
    client: { port: 8080, functions },
  };
  writeFileSync(join(workplace.out, 'store.py'), server);
  writeFileSync(join(workplace.out, 'ordeal.yaml'), JSON.stringify({ system, workload: 'g-set' }));
  const { exit, stderr } = await workplace.ordeal('run', 'ordeal.yaml', '--fault', 'none', '--time-limit', '2s');
  expect(exit, stderr).toBe(0);
});
