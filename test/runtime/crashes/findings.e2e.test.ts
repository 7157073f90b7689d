/**
 * Crashes from the command line to the reports.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Workplace } from '../../promises/ordeal.ts';

const store = `import json, os, signal, sys
def recover():
    raise ValueError(f"log {os.getpid()} is torn")
def renew(*_):
    raise ValueError(f"lease {os.getpid()} has expired")
mark = os.environ["ORDEAL_DATA_DIR"] + "/started"
if os.path.exists(mark): recover()
open(mark, "w")
signal.signal(signal.SIGCONT, renew)
data = {}
for line in sys.stdin:
    m = json.loads(line); b = m["body"]
    if b["type"] == "write": data[b["key"]] = b["value"]
    body = {"type": b["type"] + "_ok", "value": data.get(b.get("key")), "in_reply_to": b["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
`;

test('a crash during a restart and one after a pause are two findings of a report', async () => {
  using workplace = new Workplace();
  const file = join(workplace.out, 'store.py');
  writeFileSync(file, store);
  for (const fault of ['kill', 'pause']) {
    const nemesis = join(workplace.out, `${fault}.yaml`);
    writeFileSync(
      nemesis,
      `hypothesis: It survives.\nsteps: [{wait: 300ms}, {fault: ${fault}, target: one, for: 200ms}]`,
    );
    const run = await workplace.ordeal(
      'run',
      '--bin',
      `python3 ${file}`,
      '--nodes',
      '1',
      '-w',
      'rw-kv',
      '--fault',
      nemesis,
    );
    expect(run.exit, run.stderr).toBe(1);
    // An error of the harness would fail the gate even after the crash is accepted.
    expect(workplace.json('verdict.json')).toMatchObject({ facts: { errors: [] } });
  }
  const { stdout } = await workplace.ordeal('report', workplace.out);
  expect(stdout).toContain('log # is torn in recover');
  expect(stdout).toContain('lease # has expired in renew');
});
