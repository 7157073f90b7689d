/** The store as a Maelstrom node: `node maelstrom.mjs KIND BUG` */
import { createInterface } from 'node:readline';
import { machineOf } from './machine.mjs';
import { Store } from './store.mjs';

const [kind, bug] = process.argv.slice(2);
let self;
let store;

function post(dest, body) {
  console.log(JSON.stringify({ src: self, dest, body }));
}

function requestOf({ type, key, value, from, to, element, delta, txn }) {
  // Both sets and counters have an `add`, and only the `read` of a register has a key.
  const added = kind === 'counter' ? delta : element;
  const isForeign = (type === 'add' && added === undefined) || (kind === 'keys') !== (key !== undefined);
  if (isForeign) return { f: 'unknown' };
  return { f: type, key, value: type === 'cas' ? [from, to] : (value ?? element ?? delta ?? txn) };
}

async function replyTo(body) {
  if (body.type === 'init') {
    self = body.node_id;
    const send = (to, message) => post(to, { type: 'peer', message });
    store = new Store(machineOf({ id: self, nodes: body.node_ids, folder: process.env.ORDEAL_DATA_DIR, send }), {
      kind,
      bug,
    });
    return { type: 'init_ok' };
  }
  const { type, value, errorCode } = await store.request(requestOf(body));
  if (type === 'ok') return { type: `${body.type}_ok`, [body.type === 'txn' ? 'txn' : 'value']: value };
  if (type === 'info') return { type: 'error', code: 13 };
  if (errorCode === 'not-supported') return { type: 'error', code: 10 };
  return { type: 'error', code: value === 'refused' ? 22 : 11 };
}

createInterface(process.stdin).on('line', line => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'peer') store?.receive(src, body.message);
  else void replyTo(body).then(reply => post(src, { ...reply, in_reply_to: body.msg_id }));
});
