/** A program for what 78aa48f9 added to the API. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import * as ordeal from 'ordeal';
import { modelByName } from 'ordeal/models';

for (const name of ['watch', 'lease', 'range-txn', 'kafka-txn']) assert.equal(ordeal.workloadByName(name).name, name);
for (const name of ['key-value', 'multi-register']) assert.equal(modelByName(name).name, name);

const request: ordeal.RunRequest = {
  system: 'toy',
  liveness: 'waived',
  claims: { except: [{ guarantees: ['durability'], under: ['crash'], reason: 'memory only' }] },
};
assert.deepEqual((await ordeal.planRun(request)).plan.claims, request.claims);

const { operations } = ordeal.readHistory('runs/passing/history.jsonl');
const timeout: ordeal.OperationErrorCode = 'timeout';
assert.ok([...operations].some(({ errorCode }) => errorCode === timeout));

// A command is a line or a list of words, for callers and for implementations.
type Commands = NonNullable<ordeal.Cluster['commands']>;
export const callers = (commands: Commands, ...[node, , ...rest]: Parameters<Commands['run']>) => [
  commands.run(node, 'sync', ...rest),
  commands.run(node, ['sync', '/data'], ...rest),
];
export const wrapper = (inner: Commands): Commands => ({
  ...inner,
  run: (node, command, ...rest) => inner.run(node, typeof command === 'string' ? command : command.join(' '), ...rest),
});
