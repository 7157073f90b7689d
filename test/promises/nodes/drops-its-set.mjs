/** A set that logs an error and drops its elements at the tenth add. Its argument: megabytes to log before that, and after. */
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';

const log = text => writeSync(2, `${text}\n`);
const chatter = () => {
  for (let block = 0; block < 10 * Number(process.argv[2] ?? 0); block++)
    log(
      Array.from({ length: 1000 }, (_, at) => `I1229 applied entry ${block * 1000 + at} `.padEnd(99, '.')).join('\n'),
    );
};
const elements = [];
let adds = 0;
log(`started in ${process.cwd()}`);
chatter();
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'add') elements.push(body.element);
  if (body.type === 'add' && ++adds === 10) log(`ERROR dropped ${elements.splice(0).length} elements`);
  if (body.type === 'add' && adds === 15) chatter();
  if (body.msg_id % 50 === 3) log(`served request ${body.msg_id}`);
  const reply = {
    type: `${body.type}_ok`,
    in_reply_to: body.msg_id,
    echo: body.echo,
    ...(body.type === 'read' && { value: elements }),
  };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
}
