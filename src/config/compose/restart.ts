/** The restart policy of a service: `restart`, or `deploy.restart_policy`, which takes precedence. */
import type { RestartPolicy } from '../../runtime/nodes/restarts.ts';
import { type Field, memberOf, textOf } from '../yaml/field.ts';

/** Also for a policy without a limit, so that a node that can never start is reported. */
const mostAttempts = 10;

/** Null if the service is never restarted. */
export function restartPolicyOf(service: Field): RestartPolicy | null {
  const deployed = memberOf(service, 'deploy', 'restart_policy');
  const text = (field: Field): string => (field.value ? textOf(field) : '');
  const [condition = '', limit] = deployed.value
    ? [text(memberOf(deployed, 'condition')) || 'any', text(memberOf(deployed, 'max_attempts'))]
    : text(memberOf(service, 'restart')).split(':');
  const always = ['always', 'unless-stopped', 'any'].includes(condition);
  if (!always && condition !== 'on-failure') return null;
  return { always, attempts: Math.min(Math.trunc(Number(limit)) || mostAttempts, mostAttempts) };
}
