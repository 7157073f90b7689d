/** Copies the files of a run into a bundle, without secrets and without the paths of this machine. */
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type EvidenceIndex, evidenceFolder, evidenceIndexFile } from '../../base/evidence.ts';
import { formatVersion } from '../../base/format-version.ts';
import { arrivalsFile } from '../../base/node-files.ts';
import { orElse } from '../../base/or-else.ts';
import { mapTexts } from '../../base/secrets/secrets.ts';
import { readArrivals } from '../../report/run-report/logs/arrivals.ts';
import { linesOf } from '../../report/run-report/logs/blocks.ts';
import { makeFolder } from '../../run/make-folder.ts';
import { exchangesFile, type RunDirectory, writeJson } from '../../run/run-directory.ts';
import { withoutPrintedSecrets } from '../evidence/literal-secrets.ts';
import { privateKeyFilter } from '../evidence/private-keys.ts';
import { isFile, isWithin } from './project.ts';

export interface RunCopy {
  readonly from: RunDirectory;
  readonly to: RunDirectory;
  readonly index: EvidenceIndex | null;
  readonly withData: boolean;
  readonly scrub: (text: string) => string;
}

/** Returns whether the run has data folders or binary files. */
export function copyRun({ from, to, index, withData, scrub }: RunCopy): boolean {
  const places = (name: string): Places => ({ source: join(from.path, name), target: join(to.path, name) });
  const scrubPrinted = (text: string): string => withoutPrintedSecrets(scrub(text));
  // Different values of a history must stay different, so only known secrets are replaced there.
  const scrubJson = inJson(scrub);
  const scrubText = (): ((line: string) => string) => {
    const withoutKeys = privateKeyFilter();
    return line => scrubPrinted(withoutKeys(line));
  };
  for (const file of [from.verdict, from.policy, from.cases, from.host, from.environment, exchangesFile(from)].filter(
    isFile,
  ))
    writeFileSync(places(basename(file)).target, inJson(scrubPrinted)(readFileSync(file, 'utf8')));
  const logs = ['nodes', 'clients'].flatMap(folder =>
    orElse(() => readdirSync(join(from.path, folder)), [])
      .filter(name => /\.(log|jsonl)$/.test(name))
      .map(name => join(folder, name)),
  );
  for (const name of [basename(from.history), basename(from.messages), 'minimal-history.jsonl', ...logs])
    copyLines(places(name), name.endsWith('.log') ? scrubText() : scrubJson);
  const all = index?.kept.filter(({ path }) => isWithin(evidenceFolder, join(evidenceFolder, path))) ?? [];
  const kept = all.filter(({ isRedacted }) => isRedacted || withData);
  for (const { path, isRedacted } of kept) {
    const own = places(join(evidenceFolder, path));
    if (isRedacted) copyLines(own, scrubText());
    else if (isFile(own.source)) cpSync(own.source, own.target);
  }
  makeFolder(join(to.path, evidenceFolder));
  writeJson(join(to.path, evidenceIndexFile), {
    version: formatVersion,
    cwd: '.',
    kept,
    omitted: index?.omitted.map(scrub) ?? [],
  });
  const data = ['data', basename(from.crashState)].map(places).filter(({ source }) => existsSync(source));
  for (const { source, target } of withData ? data : []) cpSync(source, target, { recursive: true });
  return data.length > 0 || all.some(({ isRedacted }) => !isRedacted);
}

function inJson(change: (text: string) => string): (json: string) => string {
  return json =>
    change(json) === json
      ? json
      : orElse(() => JSON.stringify(mapTexts(JSON.parse(json) as unknown, change)), change(json));
}

interface Places {
  readonly source: string;
  readonly target: string;
}

const batchCharacters = 1024 * 1024;

/** Lines change their length, so the arrival times of a log are written again. */
function copyLines({ source, target }: Places, change: (line: string) => string): void {
  if (!isFile(source)) return;
  makeFolder(dirname(target));
  const arrivalAt = readArrivals(source);
  let [lines, times] = ['', ''];
  const flush = (): void => {
    appendFileSync(target, lines);
    if (arrivalAt) appendFileSync(arrivalsFile(target), times);
    [lines, times] = ['', ''];
  };
  for (const { at, text } of linesOf(readFileSync(source))) {
    const line = `${change(text)}\n`;
    lines += line;
    if (arrivalAt) times += `${arrivalAt(at)} ${Buffer.byteLength(line)}\n`;
    if (lines.length > batchCharacters) flush();
  }
  flush();
}
