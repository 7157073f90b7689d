/** An echo node that misbehaves at its fifth message, in the way that its argument names. */
import { ftruncateSync } from 'node:fs';
import { createInterface } from 'node:readline';

const flood = text => process.stdout.write(text, () => setImmediate(flood, text));
const misbehave = {
  text: () => flood('debug output\n'.repeat(5000)),
  line: () => flood('x'.repeat(65_536)),
  objects: () => console.log(`[${'{},'.repeat(20_000_000)}0]`),
  // A sparse file stands in for gigabytes of output.
  log: () => ftruncateSync(2, 2 ** 31),
  commands() {
    console.error('x\n::error::MARK\r::warning::MARK ##[error] ##vso[task.complete] \u001b[2J\u009b2J');
    process.exit(3);
  },
};

let count = 0;
for await (const line of createInterface({ input: process.stdin })) {
  if (++count > 5 && process.argv[2] === 'line') continue;
  const { src, dest, body } = JSON.parse(line);
  console.log(
    JSON.stringify({ src: dest, dest: src, body: { ...body, type: `${body.type}_ok`, in_reply_to: body.msg_id } }),
  );
  if (count === 5) misbehave[process.argv[2]]();
}
