/**
 * `ordeal init`: writes a configuration for what is in the current folder, and says what it found and how to go on.
 */
import { writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { Command } from 'commander';
import { OrdealError } from '../../base/errors.ts';
import { packageFile } from '../../base/package-files.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { makePlan } from '../../config/plan/plan.ts';
import { parseRunFile } from '../../config/run-file.ts';
import { composeSystem } from './compose-system.ts';
import { type FoundSystem, inYaml } from './found-system.ts';
import { foundTests } from './found-tests.ts';
import { imageSystem } from './image-system.ts';
import { stdioProgram } from './stdio-program.ts';

const file = 'ordeal.yaml';

export const subcommand = new Command('init')
  .description(
    `Writes a configuration, ${file}, for the compose file, Maelstrom node or Dockerfile in this folder, or else for the toy store. Antithesis test templates need no configuration.`,
  )
  .option('--force', `overwrite an existing ${file}, and write it even if Antithesis tests are found`)
  .action(({ force = false }: { readonly force?: boolean }) => {
    const tests = force ? null : foundTests('.');
    if (tests !== null) {
      process.stdout.write(
        `found: ${tests}\nnext:  npx ordeal run .\nor:    npx ordeal init --force, if these are not Antithesis tests\n`,
      );
      return;
    }
    const { text, found, todo } = initialFile('.');
    write(text, force);
    const toDo = todo === undefined ? '' : `to do: ${todo}\n`;
    process.stdout.write(`found: ${found}\nwrote: ${file}\n${toDo}next:  npx ordeal run ${file} --profile gate\n`);
  });

/** A configuration that can be planned. What the system usually runs stands in it, to be changed. */
export function initialFile(folder: string): FoundSystem & { readonly text: string } {
  const found = composeSystem(folder) ?? stdioProgram(folder) ?? imageSystem(folder) ?? toy;
  const { request } = parseRunFile(found.system, join(folder, file), { environment: process.env });
  const { workload, nemesis } = makePlan({ ...request, ...(found.workload ? { workload: found.workload } : {}) });
  const text = `${schemaLine(folder)}# npx ordeal run ${file} --profile gate
${found.system}
workload: ${workload}  # what the clients do (npx ordeal list workloads)
nemesis: ${inYaml(nemesis)}  # the faults to inject (npx ordeal list nemeses)

profiles:  # named overrides; any option is allowed here
  gate: {time-limit: 15s}
  nightly: {time-limit: 10m}
`;
  return { ...found, text };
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
    writeFileSync(file, hide(text), { flag: force ? 'w' : 'wx' });
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === 'EEXIST';
    throw new OrdealError(exists ? `${file} already exists` : `cannot write ${(error as Error).message}`, {
      code: exists ? 'FILE_EXISTS' : 'CANNOT_WRITE',
      hint: exists ? '--force replaces it' : null,
    });
  }
}
