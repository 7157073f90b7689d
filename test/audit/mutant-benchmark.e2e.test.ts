/** The benchmark replaces modules of `src` by name, so a change there can break it without any type error. */
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';

// In its own process, because it takes over the arguments and the output streams.
const program = `
  import { loadCheckout } from './bench/mutants/checkout.mjs';
  import { compileMutant } from './bench/mutants/mutants.mjs';
  import { simulatedSystem } from './bench/mutants/system.mjs';

  const code = await compileMutant(process.cwd(), {});
  const checkout = await loadCheckout(process.cwd());
  const runs = await checkout.invoke({
    command: 'audit',
    configuration: { nodes: 3 },
    flags: ['--episodes', '2', '--jobs', '1', '--seed', '1'],
    system: host => simulatedSystem({ ...host, store: 'raft', code, startMs: 5000, onStart() {} }),
    stopsAt: () => false,
  });
  console.log(JSON.stringify(runs));`;

test('the mutant benchmark audits the unchanged toy store with this checkout', async () => {
  const cwd = join(import.meta.dirname, '../..');
  const { stdout } = await execa(process.execPath, ['--input-type=module', '--eval', program], { cwd });
  const underFaults = { verdict: 'pass', kinds: expect.arrayContaining(['partition', 'kill', 'pause']) };
  expect(JSON.parse(stdout).find(({ workload }) => workload === 'lin-kv')).toMatchObject(underFaults);
});
