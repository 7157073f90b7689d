import fc from 'fast-check';
import { expect, test } from 'vitest';
import { workloadsFor } from '../../../src/config/described/http-client.ts';
import { askedOperations } from '../../../src/run/carried-out.ts';
import { workloads } from '../../../src/workloads/catalogue.ts';
import { fuzzRuns } from '../../fuzz-runs.ts';

const functions = [...new Set(workloads.flatMap(workload => workload.functions))];

test('a workload whose functions are all declared sends those, whatever else is declared', () => {
  const property = fc.property(fc.subarray(functions), others => {
    for (const workload of workloads) {
      const system = { name: 'http', workloads: workloadsFor([...workload.functions, ...others]) };
      expect(askedOperations(workload, system).carryOut, workload.name).toBeNull();
    }
  });
  fc.assert(property, { numRuns: fuzzRuns(100, 10), examples: [[[]], [functions]] });
});

test('declaring delete does not change the default workload', () => {
  expect(workloadsFor(['read', 'write', 'delete'])[0]).toBe('rw-kv');
});
