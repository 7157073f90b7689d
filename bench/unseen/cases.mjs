import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { bugs } from './bugs.mjs';

/** The cases for bench/audit/blind.mjs: each buggy release, and its fixed release as a control. */
export function unseenCases() {
  return Object.entries(bugs).flatMap(([name, bug]) => {
    const text = readFileSync(new URL(`configurations/${bug.store}.yaml`, import.meta.url), 'utf8');
    const common = { seconds: 600, isAuditOnly: true, findingIn: run => findingIn(run, bug) };
    return [
      { ...common, group: 'unseen', name, configuration: parse(text) },
      {
        ...common,
        group: 'unseen-fixed',
        name: `${name}-fixed`,
        configuration: parse(text.replace(bug.buggy, bug.fixed)),
      },
    ];
  });
}

function findingIn({ verdict, record, folder }, { findings, after, without, log }) {
  if (verdict !== 'fail') return undefined;
  const had = kinds => record.scope?.faults.some(({ kind }) => kinds.includes(kind));
  if ((after && !had(after)) || had(without) || (log && !logsIn(folder).some(text => log.test(text)))) return undefined;
  return record.problems.find(({ kind, id }) => kind === 'violation' && (findings?.includes(id) ?? true));
}

function logsIn(folder) {
  return readdirSync(folder, { recursive: true })
    .filter(path => /^nodes\/.*\.log$/.test(path))
    .map(path => readFileSync(join(folder, path), 'utf8'));
}
