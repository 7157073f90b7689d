/**
 * Decides whether the fields that were not read could change a verdict.
 *
 * A field that seems to stand in for a missing one makes the file ambiguous. One that contradicts what was read is a doubt.
 * Keys and times under any other name are found by `suspected-fields.ts`.
 */
import { nearest } from '../../../base/by-name.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { isJsonObject } from '../../../base/json-object.ts';
import { isTransaction } from '../../access.ts';
import type { Doubt, SuspectedField } from '../../imported.ts';
import { Malformed } from '../../malformed.ts';
import { type FieldName, plainName } from './fields.ts';
import { type Assumption, carrierOf, isCas, type RawOperation, usualCarrierOf } from './raw-operation.ts';
import { isDescriptive } from './suspected-fields.ts';

const lookalikes = {
  key: /^(k|keys|keyname|keyid|reg|register|obj|object|objectid|var|variable)$/,
  value: /^(v|val|value|values|result|res|ret|retval|return|returned|response|reply|output|out|observed|got)$/,
  type: /^(ok|success|succeeded|status|outcome|state|applied|swapped|committed|found|exists)\??$/,
  error: /^(err|err(or)?(msg|message|text)|failed|aborted|timedout|unknown)\??$/,
  time: /^(t|ts|at|when|date|datetime|call|@?timestamp.*|time[mun]?s|wall(time|clock)?)$/,
};
type Role = keyof typeof lookalikes;
const roles = Object.keys(lookalikes) as readonly Role[];

interface Usage {
  readonly role: Role | null;
  previous?: unknown;
  /** The successful cas on which the field is false; null once it was false on a successful write. */
  denials: RawOperation[] | null;
  /** By function: the records that have this field but no value; null once a record has had both. */
  readonly instead: Map<unknown, RawOperation[] | null>;
}

interface Suspicion {
  readonly doubt?: Doubt;
  readonly field: SuspectedField & { readonly values: Map<number, unknown> };
}

export class IgnoredFields {
  private readonly usages = new Map<string, Usage>();
  private readonly doubted = new Map<string, Suspicion>();

  get names(): readonly string[] {
    return [...this.usages.keys()];
  }

  /** `f` is the function of the operation, which a completion need not repeat. Throws `Malformed`. */
  observe(raw: RawOperation, { f, isOrdered }: { readonly f: unknown; readonly isOrdered: boolean }): void {
    for (const [name, value] of raw.others ?? []) {
      let usage = this.usages.get(name);
      if (!usage) this.usages.set(name, (usage = { role: roleOf(name), denials: [], instead: new Map() }));
      if (value === null) continue;
      const { role, instead, previous = value } = usage;
      if (role === 'key' && raw.type === 'invoke' && raw.key === undefined) throw standsIn(name, 'key', raw);
      if (role === 'time') {
        if (!isOrdered && typeof value !== 'object' && (value as number) < (previous as number))
          throw standsIn(name, 'time', raw);
        usage.previous = value;
      } else if (usualCarrierOf(f) === raw.type) {
        if ((raw.value ?? null) !== null) instead.set(f, null);
        else if (!instead.has(f)) instead.set(f, [raw]);
        else instead.get(f)?.push(raw);
      }
      if (raw.type === 'ok' && value === false) {
        if (carrierOf(f) === 'invoke') usage.denials = null;
        else if (isCas(f) && raw.value !== false) usage.denials?.push(raw);
      }
      if (raw.type === 'ok' && contradicts(role, value, { f, value: raw.value ?? null }))
        this.doubt(
          name,
          raw,
          role === 'error'
            ? role
            : Array.isArray(value) || (role === 'value' && carrierOf(f) === 'ok')
              ? 'output'
              : 'type',
        );
    }
  }

  /** `index` is that of the completion. */
  assume({ name, hint }: Assumption, index: number): void {
    if (!this.doubted.has(name))
      this.doubted.set(name, { field: { name, role: 'outcome', questions: 'invalid', values: new Map(), hint } });
    this.doubted.get(name)?.field.values.set(index, true);
  }

  /** Each prevents a pass if it has a doubt, and a failure that depends on the operations which it contradicts. Throws `Malformed`. */
  suspicions(): readonly Suspicion[] {
    const likeliestFirst = [...this.usages].toSorted(([, a], [, b]) => +(b.role === 'value') - +(a.role === 'value'));
    for (const [name, { role, instead, denials }] of likeliestFirst) {
      for (const raw of denials ?? []) this.doubt(name, raw, 'type');
      for (const records of instead.values()) {
        const raw = records?.[0];
        // An explicit null is probably the answer, unless the field is named like one.
        if (raw && (raw.value === undefined || role === 'value'))
          throw standsIn(name, raw.type === 'ok' ? 'output' : 'input', raw);
        // A queue's response may be called a message.
        if (raw && (!isDescriptive(name) || /msg|message/i.test(name)))
          for (const each of records) this.doubt(name, each, raw.type === 'ok' ? 'output' : 'input');
      }
    }
    return [...this.doubted.values()];
  }

  private doubt(name: string, { line, index, others }: RawOperation, readAs: FieldName): void {
    if (!this.doubted.has(name)) {
      const hint = `pass --field ${readAs}=${name} to read it, or --ignore-field ${name}`;
      this.doubted.set(name, {
        doubt: {
          code: 'field',
          message: `the ignored field "${name}" may change the meaning of line ${line}; ${hint}`,
        },
        field: { name, role: 'outcome', questions: 'invalid', values: new Map(), hint },
      });
    }
    this.doubted.get(name)?.field.values.set(index as number, others?.get(name));
  }
}

function roleOf(name: string): Role | null {
  const plain = plainName(name.slice(name.lastIndexOf('.') + 1));
  const mistyped = plain.length < 3 ? null : (nearest(plain, ['key', 'value', 'time']) as Role | null);
  return roles.find(role => lookalikes[role].test(plain)) ?? mistyped;
}

function contradicts(role: Role | null, other: unknown, { f, value }: Pick<RawOperation, 'f' | 'value'>): boolean {
  if (role === 'error') return Boolean(other);
  const isFailure =
    typeof other === 'string' && /^(fail(ed|ure)?|error|abort(ed)?|timed?.?out|refused|rejected)$/i.test(other);
  if (role !== 'value' && role !== 'type' && !isFailure && !hasReadResults(other)) return false;
  if (canonicalJson(other) === canonicalJson(value)) return false;
  const isRead = carrierOf(f) === 'ok';
  if (other === false) return !(isRead && value === null);
  if (typeof other === 'string' && /fail|err|abort|time.?.?out|unknown|refused|rejected/i.test(other)) return true;
  if (role === 'type') return typeof other === 'number' && other >= 400 && !(isRead && value === null);
  // Clients often keep the whole response beside the value.
  if (other === true || isJsonObject(other) || (typeof other === 'string' && /^(ok|success)$/i.test(other)))
    return false;
  return isRead || Array.isArray(other);
}

function hasReadResults(value: unknown): boolean {
  return isTransaction(value) && value.some(([f, , result = null]) => f.startsWith('r') && result !== null);
}

function standsIn(name: string, field: string, { line, file }: RawOperation): Malformed {
  return new Malformed(`the operation has no ${field}, but the unknown field "${name}" may hold it`, {
    key: name,
    line,
    file,
    isAmbiguous: true,
    hint: `pass --field ${field}=${name} if it does, or --ignore-field ${name}`,
  });
}
