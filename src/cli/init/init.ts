/**
 * `ordeal init`: writes a configuration for what is in the current folder, and says what it found and how to go on.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { Command } from 'commander';
import { OrdealError } from '../../base/errors.ts';
import { packageFile } from '../../base/package-files.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { shellWord } from '../../base/text.ts';
import { makePlan } from '../../config/plan/plan.ts';
import { parseRunFile } from '../../config/run-file.ts';
import { composeSystem, type FoundProject, findProject } from './compose-system.ts';
import { configurationName as file, type FoundSystem, inYaml } from './found-system.ts';
import { foundTests } from './found-tests.ts';
import { imageSystem } from './image-system.ts';
import { stdioProgram } from './stdio-program.ts';
import { mayObserve, tryProject } from './trial-run.ts';

interface Flags {
  readonly force?: boolean;
  readonly observe?: boolean;
}

export const subcommand = new Command('init')
  .description(
    `Writes a configuration, ${file}, for the compose file, Maelstrom node or Dockerfile in this folder, or else for the toy store. Antithesis test templates need no configuration.`,
  )
  .argument(
    '[compose-files...]',
    'the compose file, and any files to merge into it (default: as docker compose finds them)',
  )
  .option(
    '--observe',
    'start the compose project to find its nodes, ports and protocol, and self-test the result (default: ask in a terminal)',
  )
  .option('--no-observe', 'start nothing, and guess from the files')
  .option('--force', `overwrite an existing ${file}, and write it even if Antithesis tests are found`)
  .action(init);

async function init(files: readonly string[], { force = false, observe }: Flags): Promise<void> {
  const tests = force || files.length > 0 ? null : foundTests('.');
  if (tests !== null) {
    process.stdout.write(
      `found: ${tests}\nnext:  npx ordeal run .\nor:    npx ordeal init --force, if these are not Antithesis tests\n`,
    );
    return;
  }
  if (!force && existsSync(file))
    throw new OrdealError(`${file} already exists`, { code: 'FILE_EXISTS', hint: '--force replaces it' });
  const guessed = findProject('.', files);
  if (observe && !guessed) {
    const hint = 'name it: ordeal init --observe FILE';
    throw new OrdealError('--observe needs a compose file, and this folder has none', {
      code: 'CANNOT_READ_COMPOSE',
      hint,
    });
  }
  const trial = guessed && (observe ?? (await mayObserve(guessed))) ? await tryProject(guessed) : null;
  const { text, found, todo } = initialFile('.', trial?.project ?? guessed);
  write(text, force);
  const again = ['npx ordeal init --observe --force', ...files.map(name => shellWord(name))].join(' ');
  const lines = [
    `found: ${found}`,
    `wrote: ${file}${trial?.project.isProven ? ' (self-test passed)' : trial?.failure ? ' (self-test failed)' : ''}`,
    text.includes('# guess:') && `to do: check the lines marked "guess"${guessed && !trial ? `, or run ${again}` : ''}`,
    todo && `to do: ${todo}`,
    `next:  npx ordeal run ${file} --profile gate`,
    `night: ${audit}`,
  ];
  process.stdout.write(hide(`${lines.filter(Boolean).join('\n')}\n`));
  if (trial?.failure) throw trial.failure;
}

const audit = `npx ordeal audit ${file} --for 30m`;

/** A configuration that can be planned. What the system usually runs stands in it, to be changed. */
export function initialFile(
  folder: string,
  project: FoundProject | null = findProject(folder),
): FoundSystem & { readonly text: string } {
  const found = project ? composeSystem(project) : (stdioProgram(folder) ?? imageSystem(folder) ?? toy);
  const { request } = parseRunFile(found.system, join(folder, file), { environment: process.env });
  const {
    workload,
    nemesis,
    nodes,
    groups = [],
  } = makePlan({
    ...request,
    ...(found.workload ? { workload: found.workload } : {}),
  });
  const [faults, summary] = gateFaults(found, Math.max(nodes.length, groups.flatMap(group => group.nodes).length));
  const text = `${schemaLine(folder)}# On every change: npx ordeal run ${file} --profile gate
# Every night:     ${audit}
${found.system}
workload: ${workload}  # what the clients do (npx ordeal list workloads)
nemesis: ${inYaml(nemesis)}  # the faults to inject (npx ordeal list nemeses)

profiles:  # named overrides; any option is allowed here
  gate: {time-limit: 15s, nemesis: ${faults}}  # ${summary}
  nightly: {time-limit: 10m, nemesis: ${faults}}  # the same for longer; the audit covers more
`;
  return { ...found, text };
}

function gateFaults({ isVolatile }: FoundSystem, nodes: number): readonly [nemesis: string, summary: string] {
  if (isVolatile)
    return [
      '[partition-random-halves, pause-one]',
      'if the nodes persist their data, use nemesis: gate, which adds kills',
    ];
  return nodes > 1 ? ['gate', 'partitions, pauses and kills'] : ['gate-one-node', 'pauses and kills'];
}

const toy: FoundSystem = {
  found: 'nothing to test yet, so using the built-in toy store',
  system: `system: toy  # or another one (npx ordeal list systems), or a description of your own store
# bug: stale-read  # see how a bug is caught (npx ordeal list bugs)
`,
};

/** With it, editors complete and check the keys. Only where ordeal is installed in this folder, so that it is true elsewhere, too. */
function schemaLine(folder: string): string {
  const path = relative(resolve(folder), packageFile('docs/ordeal.schema.json'));
  return path.startsWith('..') || isAbsolute(path) ? '' : `# yaml-language-server: $schema=./${path}\n`;
}

function write(text: string, force: boolean): void {
  try {
    // Secrets are in it only by name. Redacting would break it where a variable's value is a word such as postgres.
    writeFileSync(file, text, { flag: force ? 'w' : 'wx' });
  } catch (error) {
    throw new OrdealError(`cannot write ${(error as Error).message}`, { code: 'CANNOT_WRITE' });
  }
}
