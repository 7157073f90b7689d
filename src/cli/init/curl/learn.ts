/**
 * Turns example requests into a client by experiment. A proposal is accepted when two keys hold different values, a second write
 * replaces the first, and keys that were never written return neither.
 */
import { OrdealError } from '../../../base/errors.ts';
import { mapValues } from '../../../base/json-object.ts';
import { hide } from '../../../base/secrets/secrets.ts';
import { type Clock, nanosPerMs, repeatUntil, sleep } from '../../../base/time.ts';
import { inWords } from '../../../client/http-answer.ts';
import type { HttpAnswer, HttpRequest } from '../../../client/http-connection.ts';
import { filledText } from '../../../client/http-request.ts';
import { excerpt } from './invalid.ts';
import { type Rules, rulesFor, type Sample, type Samples } from './rules.ts';
import { inBase64, type Pair, templatesFor } from './templates.ts';

/** Sends a request to one node. Status 599 stands for no response. */
export type Send = (request: HttpRequest) => Promise<HttpAnswer>;

export interface Learned {
  /** `client.functions` of a configuration. */
  readonly functions: Readonly<Record<string, Rules | readonly Rules[]>>;
  /** Whether the store responds to a write with 202 Accepted. */
  readonly isDeferred: boolean;
  /** The examples after the write, except for the read. One of them may name the leader. */
  readonly unused: readonly HttpRequest[];
}

export interface LearnOptions {
  readonly nodes: readonly Send[];
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

interface Lab extends LearnOptions {
  readonly send: Send;
  /** Returns digits that no request has used yet. */
  readonly fresh: () => string;
  /** How long a write may take to become visible. */
  readonly lagMs: number;
  readonly isOver: () => boolean;
}

/** The store may have to elect a leader first. */
const patienceMs = 45_000;

/** Throws `CURL_DOES_NOT_WORK`. */
export async function learnClient(given: readonly HttpRequest[], options: LearnOptions): Promise<Learned> {
  const { nodes, clock, signal } = options;
  const examples = given.filter(({ method }) => method !== 'DELETE');
  const deadline = clock.now() + patienceMs * nanosPerMs;
  const isOver = (): boolean => clock.now() > deadline;
  const seen = examples.map((): HttpAnswer[] => []);
  let last = 731_904_000;
  const fresh = (): string => String(++last);
  for (let round = 0; !isOver(); round++) {
    for (const send of nodes) {
      const lab = { ...options, send, fresh, isOver, lagMs: Math.min(500 * round, 3_000) };
      const learned = await learnAt(lab, examples, seen);
      if (learned) return learned;
    }
    await sleep(clock, 500, signal);
  }
  const exchanges = examples.map(({ method, path, body }, at) => {
    const best = seen[at]?.findLast(isSuccess) ?? seen[at]?.at(-1);
    const content = body === null ? '' : ` ${excerpt(body)}`;
    return `\n  ${method} ${hide(path)}${content} -> ${best ? inWords(best) : 'not sent'}`;
  });
  throw new OrdealError(`no two examples work as a write and a read of a key${exchanges.join('')}`, {
    code: 'CURL_DOES_NOT_WORK',
    hint: 'give any setup requests first, then a write that can replace a value, then a read of that key; {key} and {value} may mark their places',
  });
}

/** Sends the examples in order, and tries each as the write. Those before it are the setup. */
async function learnAt(
  lab: Lab,
  examples: readonly HttpRequest[],
  seen: readonly HttpAnswer[][],
): Promise<Learned | null> {
  const parts = { key: lab.fresh(), value: lab.fresh() };
  const bodies: string[] = [];
  for (const [at, example] of examples.entries()) {
    const answer = await lab.send(filled(example, parts));
    seen[at]?.push(answer);
    bodies.push(isSuccess(answer) ? answer.body : '');
  }
  for (const [at, write] of examples.entries()) {
    for (const [other, read] of examples.entries()) {
      for (const pair of read === write ? [] : templatesFor({ write, read }, bodies[other] ?? '')) {
        const samples = lab.isOver() ? null : await experiment(pair, lab);
        if (!samples) continue;
        const rules = rulesFor(samples);
        const prepare = await setupSteps(
          examples
            .slice(0, at)
            .map((each, position) => [each, seen[position] ?? []] as const)
            .filter(([each]) => each !== read),
          lab,
        );
        return {
          functions: {
            ...(prepare.length > 0 && { prepare }),
            read: { request: declared(pair.read), ...rules.read },
            write: { request: declared(pair.write), ...rules.write },
          },
          isDeferred: samples.written.some(({ status }) => status === 202),
          unused: examples.slice(at + 1).filter(each => each !== read),
        };
      }
    }
  }
  return null;
}

/** Setup may be repeated, so the response to a repetition counts as success too. */
async function setupSteps(
  sent: readonly (readonly [HttpRequest, readonly HttpAnswer[]])[],
  { send }: Lab,
): Promise<readonly Rules[]> {
  const steps: Rules[] = [];
  for (const [request, answers] of sent) {
    const accepted = [...answers.filter(isSuccess), await send(request)].filter(({ status }) => status < 500);
    if (accepted.length > 0)
      steps.push({ request: declared(request), ok: [...new Set(accepted.map(({ status }) => status))] });
  }
  return steps;
}

async function experiment({ write, read }: Pair, { send, fresh, clock, signal, lagMs }: Lab): Promise<Samples | null> {
  const first = { key: fresh(), value: fresh() };
  const [other, second] = [
    { key: fresh(), value: fresh() },
    { ...first, value: fresh() },
  ];
  const shown = ({ body }: HttpAnswer): string =>
    [first, other, second]
      .map(({ value }) => value)
      .filter(value => body.includes(value) || body.includes(inBase64(value)))
      .join();
  const readBack = async (parts: typeof first): Promise<Samples['found'] | null> => {
    const fits = (answer: HttpAnswer): boolean => isSuccess(answer) && shown(answer) === parts.value;
    const answer = await repeatUntil(
      { clock, signal, withinMs: lagMs, everyMs: 100 },
      () => send(filled(read, { key: parts.key })),
      fits,
    );
    return fits(answer) ? { ...answer, ...parts } : null;
  };
  const written: Sample[] = [];
  for (const parts of [first, other, second]) {
    const answer = await send(filled(write, parts));
    if (!isSuccess(answer) || !(await readBack(parts))) return null;
    written.push({ ...answer, ...parts });
  }
  const missing: Sample[] = [];
  for (const key of [fresh(), fresh(), fresh()]) missing.push({ ...(await send(filled(read, { key }))), key });
  const found = await readBack(other);
  const areAlike = missing.every(
    each => shown(each) === '' && each.status === missing[0]?.status && each.status <= 500,
  );
  return found && areAlike ? { written, found, missing } : null;
}

export function isSuccess({ status }: HttpAnswer): boolean {
  return status < 300;
}

function filled(request: HttpRequest, parts: Readonly<Record<string, string>>): HttpRequest {
  const { path, body } = request;
  return { ...request, path: filledText(path, parts, encodeURIComponent), body: body && filledText(body, parts) };
}

/** As a configuration writes it, in whose headers any `$` may begin a variable. */
export function declared({ method, path, headers: sent, body }: HttpRequest): unknown {
  const headers = mapValues(sent, text => text.replaceAll(/\$(?!\{)/g, '$$$$'));
  const more = { ...(Object.keys(headers).length > 0 && { headers }), ...(body !== null && { body }) };
  return Object.keys(more).length === 0 ? `${method} ${path}` : { method, path, ...more };
}
