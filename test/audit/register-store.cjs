/**
 * Registers in memory, with the bug that the second argument names. As `node`, it speaks the Maelstrom protocol; as `server`, HTTP.
 */
const [mode, bug] = process.argv.slice(2);
const data = new Map();

/** Returns the value, or the code of a Maelstrom error. */
function serve({ type, key, value, from, to }) {
  if (type === 'read' || type === 'get') return data.has(key) ? { value: data.get(key) } : { code: 20 };
  if (type === 'write' || type === 'put') data.set(key, value);
  else if (type === 'remove') data.delete(bug === 'delete-ignored' ? null : key);
  else if (type === 'cas') {
    if (bug === 'exits-on-cas') process.exit(1);
    if (bug === 'no-create' && !data.has(key)) return { code: 22 };
    if ((data.get(key) ?? null) !== from && bug !== 'cas-always') return { code: 22 };
    data.set(key, to);
  } else if (type !== 'init') return { code: 10 };
  return {};
}

if (mode === 'node') {
  require('node:readline')
    .createInterface(process.stdin)
    .on('line', line => {
      const { src, dest, body } = JSON.parse(line);
      const result = serve(body);
      const type = result.code ? 'error' : `${body.type}_ok`;
      console.log(JSON.stringify({ src: dest, dest: src, body: { type, in_reply_to: body.msg_id, ...result } }));
    });
} else {
  const server = require('node:http').createServer((request, response) => {
    void require('node:stream/consumers')
      .json(request)
      .catch(() => ({}))
      .then(body => {
        const { code, value = null } = serve(body);
        response
          .writeHead(code === 22 ? 409 : 200, { 'content-type': 'application/json' })
          .end(JSON.stringify({ value }));
      });
  });
  server.listen(0, '127.0.0.1', () => console.log(server.address().port));
}
