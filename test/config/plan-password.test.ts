/** The plan in a report has no password, and runs like the original once the variable is set. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { withValues } from '../../src/config/environment/user-environment.ts';
import { makePlan } from '../../src/config/plan/plan.ts';
import { parseRunFile } from '../../src/config/run-file.ts';
import { withoutPassword } from '../../src/config/plan/password.ts';
import type { DescribedChoice } from '../../src/system/described/stored.ts';
import { fuzzRuns } from '../fuzz-runs.ts';

const environment = { ACCOUNT: 'account-7', SECRET: 'from-the-environment' };

function requestWith(connection: object, command: readonly string[] = ['serve']) {
  const system = { image: 'store', command, client: 'redis', connection };
  return parseRunFile(JSON.stringify({ system }), 'ordeal.yaml', { environment }).request;
}

test('a literal password is replaced wherever it appears, and can be restored', () => {
  const passwords = fc.stringMatching(/^[$.]?Zq[a1$.*(\\"]{0,8}$/);
  fc.assert(
    fc.property(passwords, fc.constantFrom('app', '${ACCOUNT}'), (password, user) => {
      const plan = makePlan(requestWith({ user, password }, ['sh', '-c', `echo $$ $HOME; serve --pass=${password}`]));
      const shown = withoutPassword(plan).system as DescribedChoice;
      expect(JSON.stringify(shown)).not.toContain('Zq');
      const restored = withValues(shown, { ...environment, ORDEAL_PASSWORD: password });
      expect(restored).toEqual(withValues(plan.system as DescribedChoice, environment));
    }),
    { numRuns: fuzzRuns(40) },
  );
});

test('a password from the environment keeps its name', () => {
  const plan = makePlan(requestWith({ password: '${SECRET}' }));
  expect(withoutPassword(plan)).toBe(plan);
});

test.each([
  ['hunter22', ['serve'], 1],
  ['hunter22', ['serve', 'hunter22'], 0],
  ['${SECRET}', ['serve'], 0],
])('the password %s with the command %j gives %i notices', (password, command, count) => {
  expect(requestWith({ password }, command).described?.notices).toHaveLength(count);
});
