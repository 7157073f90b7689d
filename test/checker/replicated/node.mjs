/** A Maelstrom node for the replicated workloads: `node.mjs TYPE WINS [BUG]`. */
import { createInterface } from 'node:readline';
import { Replica } from './replica.mjs';

const [type, wins, bug] = process.argv.slice(2);
const confirmed = new Map();
let replica;

for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  const send = (to, fields) => console.log(JSON.stringify({ src: dest, dest: to, body: fields }));
  const reply = fields => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
  if (body.type === 'init') {
    replica = new Replica(body.node_ids.indexOf(dest), { type, wins });
    const peers = body.node_ids.filter(id => id !== dest);
    setInterval(() => peers.forEach(peer => send(peer, { type: 'pull', from: confirmed.get(peer) ?? 0 })), 100).unref();
    reply();
  } else if (body.type === 'pull')
    send(src, { type: 'push', changes: replica.log.slice(body.from), until: replica.log.length });
  else if (body.type === 'push') {
    for (const change of body.changes) replica.apply(change);
    confirmed.set(src, body.until);
  } else if (body.type.startsWith('read')) {
    const value = replica.read(body.key);
    reply({ value: bug === 'sorts' ? value.toSorted((one, other) => one - other) : value });
  } else {
    const value = body.index === undefined ? (body.element ?? body.value) : [body.index, body.element];
    replica.change(body.type.startsWith('remove') ? 'remove' : 'write', body.key, value);
    reply();
  }
}
