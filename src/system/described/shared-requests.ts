/**
 * Declared HTTP and gRPC requests on a shared store. ordeal cannot know what a request does, so it insists that each one names
 * the run: through `{run.namespace}`, or through `{key}`, which then starts with the namespace.
 *
 * A store ignores most headers, so the namespace counts only in one that selects a part of the store.
 */
import { type HttpClientSpec, type HttpStep, namespacePlaceholder } from '../../client/http.ts';
import { notIsolated } from '../../client/namespace.ts';

/** Functions that ordeal calls outside the workload. */
export const lifecycleFunctions = ['prepare', 'clean-up', 'clean-up-key'];

/** `X-Tenant-Id`, `X-Consul-Namespace`, `X-Scope-OrgID`. Any other is declared with `namespace-header`. */
const scopeHeader =
  /(^|[-_])(tenant|namespace|ns|scope|database|db|schema|keyspace|bucket|table|collection|prefix)(id)?($|[-_])/i;

/** Headers that describe a request or its sender. */
const descriptiveHeader = /^(user-agent|referer|from|via|baggage)$|trace|request-id|correlation/i;

function mentions(part: unknown, ...names: readonly string[]): boolean {
  const text = JSON.stringify(part);
  return names.some(name => text.includes(`{${name}}`) || text.includes(`{${name}:base64}`));
}

/** Whether every step that may write has one of the placeholders, or something that an earlier step with one captured. */
function isConfined(
  steps: readonly HttpStep[],
  { headers: common, namespaceHeader }: HttpClientSpec,
  ...names: readonly string[]
): boolean {
  const own = [...names];
  let isNamed = false;
  for (const { method, path, headers, body, onlyReads, keep = {} } of steps) {
    const all = Object.entries({ ...common, ...headers });
    const scopes = all.filter(
      ([name]) => scopeHeader.test(name) || name.toLowerCase() === namespaceHeader?.toLowerCase(),
    );
    const others = own.filter(name => name !== namespacePlaceholder);
    if (mentions([path, body, scopes], ...own) || mentions(all, ...others)) {
      isNamed = true;
      own.push(...Object.keys(keep));
    } else if (!(onlyReads ?? /^(GET|HEAD)$/.test(method))) return false;
  }
  return isNamed;
}

/**
 * Whether only a header of unknown meaning keeps `clean-up` from other data. It may then be sent only after reads have shown that the
 * store honours the header.
 */
export function needsScopeProof(http: HttpClientSpec): boolean {
  const { 'clean-up': cleanUp, read = [] } = http.functions;
  if (!cleanUp || isConfined(cleanUp, http, namespacePlaceholder) || !mentions(read, 'key')) return false;
  const naming = read
    .flatMap(({ headers }) => Object.entries({ ...http.headers, ...headers }))
    .filter(([name, value]) => !descriptiveHeader.test(name) && mentions(value, namespacePlaceholder));
  // Reads prove nothing about the header if something else keeps them apart.
  if (read.some(({ path, body }) => mentions([path, body], namespacePlaceholder))) return false;
  return (
    naming.length > 0 &&
    naming.every(([namespaceHeader]) =>
      Object.values(http.functions).every(steps =>
        isConfined(steps, { ...http, namespaceHeader }, namespacePlaceholder),
      ),
    )
  );
}

/** Keys stay numbers if the requests keep runs apart without them. */
export function needsKeyPrefix(http: HttpClientSpec): boolean {
  return (
    !needsScopeProof(http) &&
    !Object.values(http.functions).every(steps => isConfined(steps, http, namespacePlaceholder))
  );
}

/** Whether the names of keys do not show that they are the run's, but a read can. */
export function needsKeyCheck(http: HttpClientSpec): boolean {
  const { read } = http.functions;
  return read !== undefined && mentions([http.headers, read], 'key') && !needsKeyPrefix(http);
}

/** Throws `NOT_ISOLATED`. */
export function requireIsolated(http: HttpClientSpec, { keepsData }: { readonly keepsData: boolean }): void {
  const functions = Object.entries(http.functions);
  for (const [name, steps] of functions) {
    const names = [namespacePlaceholder, ...(name === 'prepare' || name === 'clean-up' ? [] : ['key'])];
    if (isConfined(steps, http, ...names) || (name === 'clean-up' && needsScopeProof(http))) continue;
    throw notIsolated(
      `client.functions.${name} could touch data that does not belong to the run`,
      `use ${names.map(each => `{${each}}`).join(' or ')} in each of its requests, except those with only-reads: true; if a header selects the data, name it in system.namespace-header`,
    );
  }
  const isAllByKey = functions.every(([, steps]) => mentions(steps, 'key'));
  if (keepsData || http.functions['clean-up'] || (isAllByKey && http.functions['clean-up-key'])) return;
  const byKey = isAllByKey ? 'clean-up-key, which deletes {key}, or ' : '';
  throw notIsolated(
    'the client declares no request that removes all data of a run',
    `add the function ${byKey}clean-up, which deletes everything named {${namespacePlaceholder}}; or set system.keep-data: true`,
  );
}
