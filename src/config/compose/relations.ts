/**
 * Which other services a service waits for, and must have.
 */
import type { DependencyCondition } from '../../runtime/docker/spec.ts';
import {
  booleanOf,
  elementsIfAny,
  elementsOf,
  entriesOf,
  type Field,
  type Members,
  membersOf,
  someTextOf,
  wordOf,
} from '../yaml/field.ts';

export type Dependencies = Readonly<Record<string, DependencyCondition>>;

const conditions: Readonly<Record<string, DependencyCondition>> = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

/** `wishes` are those with `required: false`. */
export function dependenciesOf(members: Members): {
  readonly needs: Dependencies;
  readonly wishes: Dependencies;
} {
  const needs: Record<string, DependencyCondition> = {};
  const wishes: Record<string, DependencyCondition> = {};
  for (const { service } of linksOf(members.get('links'))) needs[service] = 'started';
  const field = members.get('depends_on');
  if (Array.isArray(field?.value)) for (const element of elementsOf(field)) needs[someTextOf(element)] = 'started';
  else if (field) {
    for (const [name, member] of entriesOf(field)) {
      const options = membersOf(member, ['condition', 'required', 'restart']);
      const [condition, needed] = [options.get('condition'), options.get('required')];
      const word = condition ? wordOf(condition, Object.keys(conditions)) : 'service_started';
      const into = needed && !booleanOf(needed) ? wishes : needs;
      into[name] = conditions[word] as DependencyCondition;
    }
  }
  return { needs, wishes };
}

/** `links: [SERVICE, SERVICE:ALIAS]`. The alias is the name by which the other service is found. */
export function linksOf(field: Field | undefined): readonly { readonly service: string; readonly alias: string }[] {
  return elementsIfAny(field).map(element => {
    const [service = '', alias = service] = someTextOf(element).split(':');
    return { service, alias };
  });
}
