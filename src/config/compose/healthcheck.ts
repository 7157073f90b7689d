/** The health check of a service. Durations have the format of compose files: `1m30s`, `500ms`. */
import type { HealthCheck } from '../../runtime/docker/spec.ts';
import {
  booleanOf,
  elementsOf,
  type Field,
  invalidValue,
  membersOf,
  optional,
  textOf,
  wholeNumberOf,
} from '../yaml/field.ts';

const keys = ['test', 'interval', 'timeout', 'retries', 'start_period', 'start_interval', 'disable'];

/** Null when the health check is disabled. */
export function healthCheckOf(field: Field): HealthCheck | null {
  const members = membersOf(field, keys);
  if (optional(members, 'disable', booleanOf)) return null;
  const test = optional(members, 'test', testOf);
  if (test === null) return null;
  // Without a test the image's check is adjusted, and zero keeps the image's value.
  const usualMs = test ? 30_000 : 0;
  const startIntervalMs = optional(members, 'start_interval', durationOf);
  return {
    test: test ?? [],
    intervalMs: optional(members, 'interval', durationOf) ?? usualMs,
    timeoutMs: optional(members, 'timeout', durationOf) ?? usualMs,
    startPeriodMs: optional(members, 'start_period', durationOf) ?? 0,
    retries:
      optional(members, 'retries', retries => wholeNumberOf(retries, { low: 1, high: 10_000 })) ?? (test ? 3 : 0),
    ...(startIntervalMs && { startIntervalMs }),
  };
}

function testOf(field: Field): readonly string[] | null {
  if (!Array.isArray(field.value)) return ['CMD-SHELL', textOf(field)];
  const words = elementsOf(field).map(textOf);
  if (words[0] === 'NONE') return null;
  if ((words[0] === 'CMD' || words[0] === 'CMD-SHELL') && words.length > 1) return words;
  throw invalidValue(field, 'a list must begin with CMD, CMD-SHELL or NONE', '["CMD", "etcdctl", "endpoint"]');
}

const unitsMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

function durationOf(field: Field): number {
  const text = textOf(field).trim().replace('µ', 'u');
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(us|ms|s|m|h)/g)];
  if (parts.length > 0 && parts.map(([part]) => part).join('') === text) {
    return parts.reduce((sum, [, count, unit]) => sum + Number(count) * (unitsMs[unit as string] as number), 0);
  }
  throw invalidValue(field, `${JSON.stringify(field.value)} is not a duration`, 'include a unit: 500ms, 10s, 1m30s');
}
