/** A counter that rests on seq-kv alone: each node keeps its own sum there, and waits for every answer without a deadline. */
import { createInterface } from 'node:readline';

const waiting = new Map();
let name;
let nodes;
let sum = 0;
let saving = Promise.resolve();

function send(dest, body) {
  process.stdout.write(`${JSON.stringify({ src: name, dest, body })}\n`);
}

function ask(body) {
  return new Promise(resolve => {
    waiting.set(waiting.size, resolve);
    send('seq-kv', { ...body, msg_id: waiting.size - 1 });
  });
}

const handlers = {
  init(body) {
    ({ node_id: name, node_ids: nodes } = body);
  },
  async add({ delta }) {
    sum += delta;
    saving = saving.then(() => ask({ type: 'write', key: name, value: sum }));
    await saving;
  },
  async read() {
    // A write makes sure that the reads after it see a recent state.
    await ask({ type: 'write', key: `${name}-reads`, value: waiting.size });
    const sums = await Promise.all(nodes.map(node => ask({ type: 'read', key: node })));
    return { value: sums.reduce((total, { value = 0 }) => total + value, 0) };
  },
};

createInterface({ input: process.stdin }).on('line', async line => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to === undefined) {
    const answer = await handlers[body.type](body);
    send(src, { ...answer, type: `${body.type}_ok`, in_reply_to: body.msg_id });
  } else waiting.get(body.in_reply_to)(body);
});
