/** Copies the files of the project into a bundle. Credentials in them are replaced, or else the file is omitted. */
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatBytes } from '../../base/bytes.ts';
import { OrdealError } from '../../base/errors.ts';
import type { Secret } from '../../base/secrets/search.ts';
import { sum } from '../../base/sum.ts';
import { enumerate } from '../../base/text.ts';
import { makeFolder } from '../../run/make-folder.ts';
import { secretsInFile } from '../evidence/literal-secrets.ts';
import { isPrivateKeyFile } from '../evidence/private-keys.ts';
import { redactedConfiguration } from '../evidence/redaction.ts';
import { isFile, type Project } from './project.ts';
import { marksAdded } from './restore-script.ts';

const mostProjectBytes = 256 * 1024 * 1024;
/** Larger files are data, and are searched only for private keys and for the credentials found elsewhere. */
const mostSettingsBytes = 1024 * 1024;
/** A file with more is a list of credentials. */
const mostSecretsPerFile = 50;

/** Returns the credentials that its files spell out, and adds the files that have too many to `secretFiles`. */
export function secretsOfProject({ entries, secretFiles }: Project): readonly Secret[] {
  const small = [...entries.values()].filter(path => isFile(path) && statSync(path).size <= mostSettingsBytes);
  return small.flatMap(path => {
    const content = readFileSync(path);
    if (content.includes(0)) return [];
    const found = secretsInFile(path, content.toString());
    if (new Set(found.map(({ value }) => value)).size <= mostSecretsPerFile) return found;
    secretFiles.add(path);
    return [];
  });
}

interface CopyOptions {
  readonly folder: string;
  readonly redact: (text: string) => string;
  readonly withoutPaths: (text: string) => string;
}

interface CopiedProject {
  readonly notes: readonly string[];
  /** Those that stand for secrets, by the place of each file that was changed. */
  readonly variables: ReadonlyMap<string, readonly string[]>;
}

export function copyProject(
  { entries, omitted, secretFiles }: Project,
  { folder, redact, withoutPaths }: CopyOptions,
): CopiedProject {
  const bytes = sum([...entries.values()].filter(isFile).map(path => statSync(path).size));
  if (bytes > mostProjectBytes) {
    throw new OrdealError(
      `the plan uses ${formatBytes(bytes)} of project files, and a bundle takes ${formatBytes(mostProjectBytes)}`,
      {
        code: 'BUNDLE_TOO_LARGE',
        hint: 'omit them with --no-project, or list what the image does not need in .dockerignore',
      },
    );
  }
  const copied: string[] = [];
  const variables = new Map<string, readonly string[]>();
  for (const [place, path] of entries) {
    const target = join(folder, place);
    makeFolder(isFile(path) ? dirname(target) : target);
    if (existsSync(target)) continue;
    const content = readFileSync(path);
    const text = content.toString();
    const clean = /\.ya?ml$/.test(path) ? withoutPaths(redactedConfiguration(text, redact)) : redact(text);
    if (secretFiles.has(path) || isPrivateKeyFile(content) || (clean !== text && !isUtf8(content))) {
      omitted.set(place, 'it holds credentials');
      continue;
    }
    writeFileSync(target, clean === text ? content : clean, { mode: statSync(path).mode | 0o200 });
    copied.push(place);
    if (clean !== text) variables.set(place, marksAdded(text, clean));
  }
  const changed = [...variables.keys()];
  const notes = [
    ...(copied.length > 0 ? [`files of the project, as they were when it was packed: ${enumerate(copied, 8)}`] : []),
    ...(changed.length > 0 ? [`secrets or paths were replaced in ${enumerate(changed, 8)}`] : []),
  ];
  return { notes, variables };
}
