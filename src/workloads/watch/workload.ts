/** Change streams: clients put and delete the entries of a directory, and others watch it from past, present and future revisions. */
import type { Accounts } from '../../generator/accounts.ts';
import type { Entry } from '../../history/watch.ts';
import type { BuiltInWorkload } from '../built-in.ts';
import { watch as checker } from './checker.ts';
import { generate } from './generate.ts';
import { isChange, isListing, isRevision, kindOf, operationTypes } from './operations.ts';
import { probe, selfTest } from './probe.ts';

export const watch: BuiltInWorkload = {
  name: 'watch',
  summary: 'puts and deletes, watched from past and future revisions; every change must arrive once and in order',
  audit: { rank: 1, checks: ['durability', 'consistency'] },
  functions: Object.keys(operationTypes),
  readFunctions: ['list-entries', 'watch'],
  answers: 'other',
  isKeyed: true,
  model: null,
  checkers: ['watch', 'convergence'],
  main: generate,
  selfTest,
  finalReads: keys => keys.map(key => ({ f: 'list-entries', key, value: null })),
  accounts,
  kindsOf: operation => [kindOf(operation)],
  ownCheckers: [checker],
  probe,
};

/** A replica may lag, so the final reads wait for the last acknowledged change of each entry. */
function accounts(): Accounts {
  const latest = new Map<string, { readonly revision: number; readonly f: string }>();
  const mayBeDeleted = new Set<string>();
  return {
    take({ f, value }, outcome, revision) {
      if (!isChange({ f })) return;
      const { name } = value as Entry;
      if (outcome === 'info' && f === 'delete-entry') mayBeDeleted.add(name);
      if (outcome === 'ok' && isRevision(revision) && revision > (latest.get(name)?.revision ?? 0))
        latest.set(name, { revision, f });
    },
    areShownBy: listing =>
      !isListing(listing) ||
      [...latest].every(([name, { revision, f }]) =>
        listing[name] ? listing[name].revision >= revision : f === 'delete-entry' || mayBeDeleted.has(name),
      ),
  };
}
