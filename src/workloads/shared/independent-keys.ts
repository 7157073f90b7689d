/** Jepsen runs a workload on many independent keys. Each is checked as a history of its own. */
import { countOf } from '../../base/text.ts';
import type { Anomalies } from '../../checker/anomalies/anomalies.ts';
import { showKey } from '../../checker/anomalies/words.ts';
import { isForeign } from '../../history/event.ts';
import type { History, Operations } from '../../history/history.ts';

type Conclusion = Parameters<Anomalies<string>['result']>[0];

export function hasIndependentKeys({ header, phases, operations }: History): boolean {
  return isForeign(header) && phases.length === 0 && operations.byKey().size > 1 && !operations.byKey().has(null);
}

/** Operations keep their ids, so `check` must iterate over them. */
export function checkEachKey<K extends string>(
  history: History,
  anomalies: Anomalies<K>,
  check: (part: History, anomalies: Anomalies<K>) => Conclusion,
): Conclusion {
  const all = history.operations;
  const keys = all.byKey();
  const stats: Record<string, number> = { keys: keys.size };
  let missing: string | null = null;
  let summary: string | null = null;
  for (const [key, ids] of keys) {
    const operations: Operations = {
      length: all.length,
      functions: all.functions,
      get: id => all.get(id),
      byKey: () => new Map([[key, ids]]),
      [Symbol.iterator]: () => Array.from(ids, id => all.get(id)).values(),
    };
    const add: Anomalies<K>['add'] = (kind, explain, ...rest) =>
      anomalies.add(kind, () => ({ ...explain(), key }), ...rest);
    const found = check({ ...history, operations }, { ...anomalies, add });
    for (const [name, count] of Object.entries(found.stats)) stats[name] = (stats[name] ?? 0) + Number(count);
    summary ??= `key ${showKey(key ?? '')} has ${found.summary}`;
    if (found.missing) missing ??= `key ${showKey(key ?? '')}: ${found.missing}`;
  }
  return { stats, missing, summary: `no violation on ${countOf(keys.size, 'independent key')}; ${summary}` };
}
