/**
 * Reads the declarative HTTP client: the request for each operation, and the outcome for each answer.
 *
 *     client:
 *       port: 8080
 *       functions:
 *         read:
 *           request: GET /kv/{key}
 *           ok: {status: 200, value: $.value}
 *           not-found: null                     # 404: the key does not exist, and null was read
 *         cas:
 *           request: {method: POST, path: '/kv/{key}', body: {from: '{from}', to: '{to}'}}
 *           ok: 200
 *           refused: 409
 *           fail: [400, 503]
 *
 * `client/http-answer.ts` says which outcome counts when several match. Without a match, the operation is `info`; a read is
 * `fail`. An operation may also be a list of steps, which `keep` parts of their answers for later ones.
 */
import { nearest } from '../../base/by-name.ts';
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import { hide } from '../../base/secrets/secrets.ts';
import type { HttpClientSpec, HttpStep } from '../../client/http.ts';
import { type HttpOutcome, type HttpSource, isHttpRead, looksAtBody, statusName } from '../../client/http-answer.ts';
import { type DeclaredRequest, placeholders } from '../../client/http-request.ts';
import { parseJsonPath } from '../../client/json-path.ts';
import { lifecycleFunctions } from '../../system/described/shared-requests.ts';
import { workloads } from '../../workloads/catalogue.ts';
import {
  booleanOf,
  entriesOf,
  type Field,
  invalidKey,
  invalidValue,
  type Members,
  memberOf,
  membersOf,
  oneOrMore,
  optional,
  portOf,
  required,
  someTextOf,
  textOf,
  unknownKey,
  wholeNumberOf,
} from '../yaml/field.ts';
import { embeddedTlsOf } from './connection.ts';
import { type FindMisspelt, refuseMisspelt } from './placeholders.ts';

/** How HTTP and gRPC differ in writing requests and statuses. */
export interface Dialect {
  readonly examples: Readonly<Record<'request' | 'status', string>>;
  readonly notFound: number;
  /** The status of a rule that names none, and is `ok` or looks at JSON. Empty: any. */
  readonly impliedStatus: readonly number[];
  readonly requestOf: (field: Field) => DeclaredRequest;
  readonly statusOf: (field: Field) => number;
  readonly check?: (step: HttpStep, field: Field) => void;
}

export const httpDialect: Dialect = {
  examples: { request: 'GET /kv/{key}', status: '200' },
  notFound: 404,
  impliedStatus: [],
  requestOf,
  statusOf: field => wholeNumberOf(field, { low: 100, high: 599 }),
};

/** The directory is that of the configuration. */
export function httpClientOf(field: Field, directory: string): HttpClientSpec {
  const members = membersOf(field, ['port', 'tls', 'headers', 'functions']);
  const tls = optional(members, 'tls', each => embeddedTlsOf(each, directory));
  return {
    port: portOf(required(members, field, 'port')),
    ...(tls && { tls }),
    headers: optional(members, 'headers', headersOf) ?? {},
    functions: functionsOf(members, field, httpDialect),
  };
}

export function functionsOf(members: Members, field: Field, dialect: Dialect): HttpClientSpec['functions'] {
  const functions = entriesOf(
    required(members, field, 'functions', 'write the request and the outcomes of each operation'),
  );
  const known = [...new Set(workloads.flatMap(workload => workload.functions)), 'create', ...lifecycleFunctions];
  for (const [name, member] of functions) if (!known.includes(name)) throw unknownKey(member, name, known);
  return Object.fromEntries([...functions].map(([name, member]) => [name, stepsOf(member, name, dialect)]));
}

/** The workloads whose operations the client supports, those with the most operations first. */
export function workloadsFor(functions: readonly string[]): readonly string[] {
  return workloads
    .filter(workload => !workload.isDerived && workload.functions.every(name => functions.includes(name)))
    .toSorted((left, right) => right.functions.length - left.functions.length)
    .map(({ name }) => name);
}

const outcomes = ['ok', 'fail', 'refused', 'not-found', 'wrong-node'] as const;

/** Reads one step, or a list of them. */
function stepsOf(field: Field, name: string, dialect: Dialect): readonly HttpStep[] {
  const elements = oneOrMore(field);
  if (elements.length === 0) throw invalidValue(field, 'needs at least one step');
  let known: readonly string[] = placeholders;
  return elements.map((element, index) => {
    const step = stepOf(element, known, dialect);
    dialect.check?.(step, element);
    const ok = memberOf(element, 'ok');
    const values = step.outcomes.filter(({ outcome }) => outcome === 'ok').map(({ value }) => value);
    const isLast = index === elements.length - 1;
    if (isLast && isHttpRead(name) && values.includes(undefined)) {
      throw invalidValue(
        ok,
        'does not specify the value that was read',
        'value: $.value (a JSON path), or value: body',
      );
    }
    if (!isLast && values.some(value => value !== undefined)) {
      throw invalidValue(ok, 'has a value, but only the last step ends the operation', 'keep: {name: $.value}');
    }
    if (isLast && step.keep)
      throw invalidValue(memberOf(element, 'keep'), 'captures values for later steps, but this is the last step');
    known = [...known, ...Object.keys(step.keep ?? {})];
    return step;
  });
}

function stepOf(field: Field, known: readonly string[], dialect: Dialect): HttpStep {
  const members = membersOf(field, ['request', ...outcomes, 'keep', 'only-reads']);
  refuseMisspelt(field, text => misspeltIn(hide(text), known));
  const request = dialect.requestOf(required(members, field, 'request', `request: ${dialect.examples.request}`));
  required(
    entriesOf(field),
    field,
    'ok',
    `list the responses that mean success, such as ok: ${dialect.examples.status}`,
  );
  const [keep, onlyReads] = [members.get('keep'), members.get('only-reads')];
  const rules = [...entriesOf(field)].flatMap(([key, member]) => {
    const outcome = outcomes.find(word => word === key);
    return outcome === undefined ? [] : rulesOf(member, outcome, dialect);
  });
  refuseContradiction(field, rules);
  return {
    ...request,
    outcomes: rules,
    ...(keep ? { keep: keepOf(keep) } : {}),
    ...(onlyReads ? { onlyReads: booleanOf(onlyReads) } : {}),
  };
}

/** An answer cannot mean both that the operation took effect and that it did not. */
function refuseContradiction(step: Field, rules: readonly HttpOutcome[]): void {
  const byStatus = rules.filter(rule => !looksAtBody(rule));
  const ok = byStatus.flatMap(({ outcome, status }) => (outcome === 'ok' ? status : []));
  for (const { outcome, status } of byStatus) {
    const both = status.find(each => outcome !== 'ok' && ok.includes(each));
    const hint = 'remove one of them, or distinguish the responses with json or body';
    if (both !== undefined)
      throw invalidValue(
        memberOf(step, outcome),
        `has the status ${statusName(both)}, which is also listed under ok`,
        hint,
      );
  }
}

function keepOf(field: Field): NonNullable<HttpStep['keep']> {
  return Object.fromEntries(
    [...entriesOf(field)].map(([name, member]) => {
      if (!/^[a-z]\w*$/i.test(name))
        throw invalidKey(member, `"${name}" cannot be a placeholder`, 'use letters and digits');
      if (!placeholders.some(known => known === name)) return [name, sourceOf(member)];
      throw invalidKey(member, `{${name}} is already a field of the operation`, 'choose another name, such as version');
    }),
  );
}

/**
 * A path, and a text that is nothing but a placeholder, have no braces of their own, so there every unknown placeholder is a
 * mistake. Elsewhere it must look like one.
 */
function misspeltIn(text: string, known: readonly string[]): ReturnType<FindMisspelt> {
  const isStrict = /^([A-Z]+ )?\/|^\W*\{\w+(:\w+)?\}\W*$/.test(text);
  for (const [, written = '', name = '', encoding] of text.matchAll(/(?<!\$)\{(([a-z]\w*)(?::(\w+))?)\}/gi)) {
    const isKnown = known.includes(name);
    if (isKnown && (encoding === undefined || encoding === 'base64')) continue;
    const near = isKnown ? name : nearest(name, known);
    if (near !== null && (isStrict || encoding === undefined || nearest(encoding, ['base64']) !== null)) {
      return { written, meant: encoding === undefined ? `{${near}}` : `{${near}:base64}` };
    }
    if (isStrict)
      return {
        written,
        meant: `${known.map(each => `{${each}}`).join(' or ')}, or to capture it with keep in an earlier step`,
      };
  }
  return null;
}

function requestOf(field: Field): DeclaredRequest {
  if (!isJsonObject(field.value)) {
    const match = /^([A-Z]+)\s+(\/\S*)$/.exec(textOf(field).trim());
    if (match) return { method: match[1] as string, path: match[2] as string };
    if (/^[A-Z]+\s+\//.test(textOf(field).trim())) throw invalidValue(field, 'has a space in its path', 'write %20');
    throw invalidValue(
      field,
      'must be a method and a path',
      'GET /kv/{key}, or a map with method, path, headers, body',
    );
  }
  const members = membersOf(field, ['method', 'path', 'headers', 'body']);
  const path = required(members, field, 'path');
  if (!textOf(path).startsWith('/')) throw invalidValue(path, 'must begin with a slash', '/kv/{key}');
  const method = required(members, field, 'method');
  if (!/^[A-Z]+$/.test(textOf(method))) throw invalidValue(method, 'is not an HTTP method', 'GET, PUT, POST, DELETE');
  const given = withoutUndefined({
    headers: optional(members, 'headers', headersOf),
    body: members.get('body')?.value,
  });
  return { method: textOf(method), path: textOf(path), ...given };
}

export function headersOf(field: Field): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...entriesOf(field)].map(([name, member]) => {
      if (/^[\w!#$%&'*+.^`|~-]+$/.test(name)) return [name, textOf(member)];
      throw invalidValue(member, 'is not a valid header name');
    }),
  );
}

/** Reads `404`, `[404, 409]`, a map, or a list of maps. `not-found: null` means 404. */
function rulesOf(field: Field, outcome: HttpOutcome['outcome'], dialect: Dialect): readonly HttpOutcome[] {
  if (field.value === null) {
    if (outcome === 'not-found') return [{ outcome, status: [dialect.notFound] }];
    throw invalidValue(
      field,
      'does not specify which responses it matches',
      `${outcome}: ${dialect.examples.status}, or ${outcome}: {status: ${dialect.examples.status}}`,
    );
  }
  if (isJsonObject(field.value)) return [ruleOf(field, outcome, dialect)];
  const list = oneOrMore(field);
  if (list.length > 0 && list.every(({ value }) => isJsonObject(value)))
    return list.map(element => ruleOf(element, outcome, dialect));
  return [{ outcome, status: statusOf(field, dialect) }];
}

function ruleOf(field: Field, outcome: HttpOutcome['outcome'], dialect: Dialect): HttpOutcome {
  const hasValue = outcome === 'ok' || outcome === 'wrong-node';
  const members = membersOf(field, hasValue ? ['status', 'json', 'body', 'value'] : ['status', 'json', 'body']);
  const value = members.get('value');
  return { ...answerOf(members, field, outcome, dialect), ...(value ? { value: sourceOf(value) } : {}) };
}

/** Reads which answers are meant, by `status`, `json` and `body`. */
export function answerOf(
  members: Members,
  owner: Field,
  outcome: HttpOutcome['outcome'],
  dialect: Dialect,
): HttpOutcome {
  const [status, json, body] = ['status', 'json', 'body'].map(key => members.get(key));
  const implied = outcome === 'ok' || json ? dialect.impliedStatus : [];
  if (!status && !json && !body && implied.length === 0)
    throw invalidValue(owner, 'does not specify which responses it matches', `status: ${dialect.examples.status}`);
  return {
    outcome,
    status: status ? statusOf(status, dialect) : implied,
    ...(json ? { json: conditionsOf(json) } : {}),
    ...(body ? { body: expressionOf(body) } : {}),
  };
}

function statusOf(field: Field, dialect: Dialect): readonly number[] {
  const all = oneOrMore(field).map(dialect.statusOf);
  if (all.length === 0) throw invalidValue(field, 'must contain a status', `[${dialect.examples.status}]`);
  return all;
}

function conditionsOf(field: Field): NonNullable<HttpOutcome['json']> {
  const pairs = [...entriesOf(field)].map(([path, member]) => {
    const { value } = member;
    if (parseJsonPath(path) === null) throw notPath(member, path);
    if (typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER))
      throw invalidValue(member, 'cannot be represented exactly as a number', 'write its decimal digits in quotes');
    if (value === null || ['string', 'number', 'boolean'].includes(typeof value)) return [path, value];
    throw invalidValue(member, 'must be a string, a number, true, false or null');
  });
  return Object.fromEntries(pairs) as NonNullable<HttpOutcome['json']>;
}

function notPath(field: Field, path: string): Error {
  return invalidValue(
    field,
    `${JSON.stringify(path)} is not a JSON path`,
    "$.node.value, $.items[0], $.items[*].id, $['a.b'], $['{key}']",
  );
}

function sourceOf(field: Field): HttpSource {
  if (!isJsonObject(field.value)) return pathOf(field);
  const members = membersOf(field, ['body', 'header', 'base64']);
  const [[kind, member] = [], second] = members;
  if (!member || second) throw invalidValue(field, 'needs one of body, header and base64');
  if (kind === 'header') return { header: someTextOf(member) };
  if (kind === 'base64') return { base64: pathOf(member) };
  const body = expressionOf(member);
  // With an empty alternative the expression matches any text, and the result contains all its groups.
  if ((new RegExp(`${body}|`).exec('')?.length ?? 0) < 2) {
    throw invalidValue(field, 'needs a capture group for the value', "{body: 'value=(\\d+)'}");
  }
  return { body };
}

function pathOf(field: Field): string {
  const text = someTextOf(field);
  if (text === 'body' || parseJsonPath(text) !== null) return text;
  throw notPath(field, text);
}

function expressionOf(field: Field): string {
  const text = textOf(field);
  try {
    RegExp(text);
    return text;
  } catch (error) {
    throw invalidValue(field, (error as Error).message);
  }
}
