/** Every recorded crash, and what else a process may print around it. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

const read = (name: string) => readFileSync(join(import.meta.dirname, name));
const unzip = (name: string) => JSON.parse(gunzipSync(read(name)).toString());
export const deathOf = ({ output, ...exit }) => ({ ...exit, lines: output.trimEnd().split('\n') });

export const messages = unzip('messages/recorded.json.gz');
const reports = readdirSync(join(import.meta.dirname, 'reports')).map(name => [
  name,
  [{ code: name.startsWith('go') ? 1 : 139, output: read(`reports/${name}`).toString() }],
]);
const sets = [JSON.parse(read('recorded.json').toString()), unzip('pairs/recorded.json.gz'), messages];
export const deaths = Object.fromEntries(
  [...sets.flatMap(Object.entries), ...reports].map(([name, all]) => [name, deathOf(all.flat()[0])]),
);

/** Sums up how `readCrash` reads a death, also with other endings, a foreign line, and a log that is cut short. */
export function digestOf(death, readCrash): string {
  const { lines } = death;
  const logs = [
    lines,
    lines.slice(0, 2),
    lines.toSpliced(lines.length >> 1, 0, '2027-01-05 10:00:01 INFO tick', ''),
    [...lines, ...Array(4).fill('closing a file')],
    [...lines, ...Array(28).fill('put done'), 'the log is torn'],
  ];
  const all = [...logs.map(each => ({ ...death, lines: each })), { lines }, { lines, code: 134 }, { lines, code: 139 }];
  return createHash('sha256')
    .update(JSON.stringify(all.map(each => readCrash(each))))
    .digest('hex')
    .slice(0, 8);
}
