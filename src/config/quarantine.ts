/**
 * Reads a quarantine file: a list of known findings, each with what `KnownFinding` has.
 *
 *     - signature: stale-read:lin-kv
 *       system: etcd reads=serializable
 *       nemesis: partition-primary
 *       reason: serializable reads may be stale
 *       issue: https://github.com/example/store/issues/12
 *       owner: '@storage'
 *       expires: 2027-03-31
 *
 * A bare list is format 1. A file that states its format is a map: `version: 3`, with the list under `entries`.
 */
import { suggestion } from '../base/by-name.ts';
import { findingIds } from '../checker/violations.ts';
import { formatVersion, isFormatVersion, rejectNewerFormat } from '../base/format-version.ts';
import { isJsonObject } from '../base/json-object.ts';
import type { KnownFinding } from '../diagnosis/finding.ts';
import { auditNemesis } from '../outcome/quarantine.ts';
import { descriptionOf, systemFor } from '../system/catalogue.ts';
import type { DescribedFault } from '../system/endpoints/stored.ts';
import { nemesisByName } from './nemesis/nemesis.ts';
import { completeSettings, parseSettings } from './settings.ts';
import { parseYaml, readText } from './yaml/document.ts';
import {
  elementsOf,
  type Field,
  fieldOf,
  invalidValue,
  membersOf,
  oneOrMore,
  placeOf,
  required,
  someTextOf,
  withPlace,
} from './yaml/field.ts';

type Declared = readonly DescribedFault[] | null;

/**
 * Throws `CANNOT_READ_QUARANTINE`, `INVALID_YAML`, `INVALID_QUARANTINE`, or the error for an unknown name. `declared`: the
 * faults of the configuration, which are nemeses too; null if they are not known, and any name is accepted.
 */
export function loadQuarantine(file: string, declared: Declared = []): readonly KnownFinding[] {
  const text = readText(file, `the quarantine ${file}`, {
    code: 'CANNOT_READ_QUARANTINE',
    hint: 'correct the path, or omit quarantine if there are no known findings',
  });
  const top = fieldOf(parseYaml(text, file), 'INVALID_QUARANTINE');
  const entries = entriesIn(top, file);
  return entries.value === null ? [] : elementsOf(entries).map(field => entryOf(field, declared));
}

function entriesIn(top: Field, file: string): Field {
  if (!isJsonObject(top.value) || !('version' in top.value)) return top;
  const { version } = top.value;
  rejectNewerFormat(version, { what: 'the quarantine', file });
  const members = membersOf(top, ['version', 'entries']);
  if (isFormatVersion(version)) return required(members, top, 'entries');
  throw invalidValue(required(members, top, 'version'), 'this is not a format version', `version: ${formatVersion}`);
}

const keys = ['signature', 'system', 'nemesis', 'reason', 'issue', 'owner', 'expires'] as const;

function entryOf(field: Field, declared: Declared): KnownFinding {
  const members = membersOf(field, keys);
  const fieldAt = (key: (typeof keys)[number]): Field => required(members, field, key);
  const nemesis = oneOrMore(fieldAt('nemesis')).map(each => nemesisOf(each, declared));
  return {
    signature: signatureOf(fieldAt('signature')),
    system: systemOf(fieldAt('system')),
    nemesis: nemesis.length > 0 ? nemesis : ['none'],
    reason: someTextOf(fieldAt('reason')),
    issue: someTextOf(fieldAt('issue')),
    owner: someTextOf(fieldAt('owner')),
    expires: dayOf(fieldAt('expires')),
  };
}

function signatureOf(field: Field): string {
  const text = someTextOf(field);
  const [violation = '', workload] = text.split(':');
  if (workload && findingIds.includes(violation)) return text;
  throw invalidValue(
    field,
    `${JSON.stringify(text)} is not a finding signature`,
    workload && text.split(':').length === 2
      ? suggestion(violation, findingIds)
      : 'signatures look like stale-read:lin-kv and are listed in verdict.json under diagnosis.findings',
  );
}

/** Of a system that comes with ordeal, the settings and bugs must exist; any other name may be that of the user's own. */
function systemOf(field: Field): string {
  const text = someTextOf(field);
  const [name = '', ...chosen] = text.split(/\s+/);
  withPlace(placeOf(field), () => {
    const description = descriptionOf({ name, bugs: [] });
    if (description) completeSettings(description, { settings: parseSettings(chosen) });
    if (name === 'toy') systemFor({ name, bugs: chosen.filter(word => word !== 'with') });
  });
  return text;
}

/** A nemesis of the user's own is named by its path. */
function nemesisOf(field: Field, declared: Declared): string {
  const text = someTextOf(field);
  if (declared && text !== auditNemesis && !/\.ya?ml(@[\w.-]+)?$/i.test(text))
    withPlace(placeOf(field), () => nemesisByName(text, [], declared));
  return text;
}

function dayOf(field: Field): string {
  const text = someTextOf(field);
  const day = new Date(`${text}T00:00:00Z`);
  if (/^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(day.getTime()) && day.toISOString().startsWith(text)) return text;
  throw invalidValue(field, `${JSON.stringify(text)} is not a date`, '2027-03-31');
}
