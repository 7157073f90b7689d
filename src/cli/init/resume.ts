/**
 * `ordeal init --resume`: surveys and self-tests the store of an edited configuration. Of the file, it changes only a workload that is
 * missing or still marked as a guess, and with it the workloads alongside it in the gate.
 */
import { isSeq, parseDocument } from 'yaml';
import { present } from '../../base/assert.ts';
import { guessedLine } from '../../config/guessed-workload.ts';
import { configurationName, eventualLine, inYaml } from './found-system.ts';
import { plannedFrom } from './self-test.ts';
import { type Trial, tryProgram } from './trial-run.ts';

/** The self-test chooses these itself. */
const keysOfRuns = [
  'workload',
  'alongside',
  'fault',
  'nemesis',
  'time-limit',
  'stable-for',
  'rate',
  'data-kinds',
  'profiles',
  'cases',
];

export async function resume(text: string): Promise<Trial & { readonly text: string }> {
  // Mistakes are reported with their lines in the user's own text.
  const { plan } = await plannedFrom(text);
  const keys = parseDocument(text, { merge: true }).toJS() as Readonly<Record<string, unknown>>;
  const isChosen = 'workload' in keys && !guessedLine.test(text);
  const lines = Object.entries(keys).flatMap(([key, value]) =>
    keysOfRuns.includes(key) ? [] : `${key}: ${inYaml(value)}\n`,
  );
  const trial = await tryProgram({
    found: configurationName,
    system: lines.join(''),
    ...(isChosen ? { workloads: [plan.workload], isChosen } : { likelyWorkload: plan.workload }),
  });
  const { works, workload } = present(trial.proof);
  if (isChosen || !works) return { ...trial, text };
  const changed = withWorkloads(text, { workload, alongside: trial.gate?.alongside });
  const becameEventual = !('consistency' in keys) && (await plannedFrom(changed)).plan.isEventual;
  return { ...trial, text: becameEventual ? changed.replace(/^workload:/m, `${eventualLine}$&`) : changed };
}

interface Proven {
  readonly workload: string;
  readonly alongside: readonly string[] | undefined;
}

function withWorkloads(text: string, { workload, alongside }: Proven): string {
  const line = `workload: ${workload}  # what the clients do (npx ordeal list workloads)`;
  const changed = guessedLine.test(text) ? text.replace(guessedLine, line) : `${text.trimEnd()}\n${line}\n`;
  const list = parseDocument(changed).getIn(['profiles', 'gate', 'alongside'], true);
  if (!alongside || !isSeq(list) || !list.flow) return changed;
  const [start, end] = present(list.range);
  return changed.slice(0, start) + inYaml(alongside) + changed.slice(end);
}
