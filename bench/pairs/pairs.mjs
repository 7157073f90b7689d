/**
 * Published bugs, each with a version that has it and one that fixes it. A pair is an ordinary configuration with the cases
 * `buggy` and `fixed`; the anomaly that `buggy` expects is the published finding.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { isNamedBy } from '../../build/verdict/policy.js';

const folder = new URL('./', import.meta.url);

export function allPairs() {
  return readdirSync(folder)
    .filter(file => file.endsWith('.yaml'))
    .toSorted()
    .map(pairIn);
}

function pairIn(name) {
  const file = fileURLToPath(new URL(name, folder));
  const { cases = [], ...common } = parse(readFileSync(file, 'utf8'), { schema: 'failsafe' });
  const [buggy, fixed] = ['buggy', 'fixed'].map(side => cases.find(each => each.name === side));
  if (!fixed || !buggy?.expect?.anomaly)
    throw new Error(`${file} needs the cases buggy, with an expected anomaly, and fixed`);
  const anomaly = [buggy.expect.anomaly].flat();
  return {
    name: name.replace(/\.yaml$/, ''),
    file,
    system: buggy.system ?? common.system,
    version: buggy.settings?.version,
    /** The published finding in a verdict.json, if it has it. */
    findingIn: ({ verdict, record }) =>
      verdict === 'fail'
        ? record.problems.find(problem => problem.kind === 'violation' && isNamedBy({ anomaly }, problem))
        : undefined,
  };
}
