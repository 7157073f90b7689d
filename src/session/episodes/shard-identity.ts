/**
 * Tells from their plans whether two shards belong to the same test, however it was spelt and wherever it was checked out.
 *
 * `selection` covers what is tested. `variant` covers what may differ between the machines of one test, but may also be all
 * that separates two tests: paths, addresses and pace. `report/many-runs/shards.ts` uses both.
 */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { basename, dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { canonicalJson } from '../../base/canonical-json.ts';
import { isJsonObject } from '../../base/json-object.ts';
import { withoutPassword } from '../../config/plan/password.ts';
import type { ShardRecord } from '../../report/many-runs/shards.ts';
import { type Plan, splitPace } from '../../run/plan.ts';

/** What all shards of an invocation have in common. */
export interface SharedTest {
  /** As written in the configuration. Default names may contain the name of its folder. */
  readonly caseNames: readonly string[];
  /** One for each case, before episodes are drawn from it. */
  readonly plans: readonly Plan[];
  /** JSON for whatever else decides which episodes are drawn. */
  readonly search?: unknown;
}

interface Split {
  readonly tested: unknown;
  readonly local: unknown;
}

/** `target`: what stands after the command. */
export function shardIdentity(
  { caseNames, plans, search }: SharedTest,
  target = '.',
): Required<Pick<ShardRecord, 'selection' | 'variant'>> {
  const found = statSync(target, { throwIfNoEntry: false });
  const root = resolve(found?.isFile() ? dirname(target) : found ? target : '.');
  const parts = plans.map(plan => splitPlan(withoutPassword(plan), root));
  return {
    selection: digest([caseNames, parts.map(({ tested }) => tested), search]),
    variant: digest([relative('.', target), parts.map(({ local }) => local)]),
  };
}

function splitPlan(plan: Plan, root: string): Split {
  const { pace, others } = splitPace(plan);
  // The schedule follows from the rest and from `search`.
  const { version: _version, schedule: _schedule, system, nemesis, imports, attach, ...rest } = others;
  const { tested, local } = splitSystem(system, root);
  return {
    tested: {
      ...rest,
      system: tested,
      nemesis: nemesis.map(name => (name === basename(name) ? name : portablePath(name, root))),
      imports: imports?.map(each => ({ ...each, module: each.module && portablePath(each.module, root) })),
    },
    local: [pace, attach, local],
  };
}

function splitSystem(system: Plan['system'], root: string): Split {
  if ('command' in system) return splitCommand(system.command);
  if (!('described' in system)) return { tested: system, local: null };
  // The name is left out, because it defaults to that of a folder.
  const { endpoints, connection: _connection, client, ...rest } = system.described;
  const command = client.type === 'command' ? splitCommand(client.command) : null;
  const described = { ...rest, client: command?.tested ?? client };
  return {
    tested: [system.settings, JSON.stringify(described, (key, value: unknown) => withoutHostPaths(key, value, root))],
    local: [command?.local, endpoints?.addresses],
  };
}

/** Any word may be a path. */
function splitCommand(words: readonly string[]): Split {
  return { tested: words.map(word => basename(word)), local: words.map(word => word.replace(resolve() + sep, '')) };
}

function withoutHostPaths(key: string, value: unknown, root: string): unknown {
  const portable = (path: unknown): unknown =>
    typeof path === 'string' && isAbsolute(path) ? portablePath(path, root) : path;
  if (key === 'directory' || key === 'dockerfile') return portable(value);
  // Those of a gRPC client. The files of a pod are an object.
  if ((key === 'files' || key === 'importPaths') && Array.isArray(value)) return value.map(portable);
  if (key === 'volumes' && Array.isArray(value))
    return value.map((volume: string) => volume.split(':').map((part, at) => (at === 0 ? portable(part) : part)));
  // A built image is named after its system.
  return isJsonObject(value) && isJsonObject(value['build']) ? { ...value, name: undefined } : value;
}

/** A path below or above the root moves with the checkout. Any other may or may not, so only its last part counts. */
function portablePath(path: string, root: string): string {
  const steps = relative(root, path).split(sep);
  return steps[0] !== '..' || steps.at(-1) === '..' ? steps.join('/') : basename(path);
}

function digest(value: unknown): string {
  return createHash('sha256').update(canonicalJson(value)).digest('hex').slice(0, 12);
}
