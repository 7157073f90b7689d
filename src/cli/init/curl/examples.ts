/**
 * Reads pasted `curl` commands. Each becomes the request that bash and curl would send, or an error that names what is in the way.
 * Nothing is executed.
 */
import type { Lookup } from '../../../config/environment/variables.ts';
import { invalid } from './invalid.ts';
import { scriptsIn } from './paste.ts';
import { type Example, exampleOf } from './request.ts';
import { callsIn } from './shell.ts';
import { requireOnlyValues } from './variables.ts';

/** Each text may have several lines. Those that are not commands, such as responses, are skipped. Throws `INVALID_CURL`. */
export function examplesIn(texts: readonly string[], lookup: Lookup = name => process.env[name]): readonly Example[] {
  const scope = { lookup, assigned: new Map<string, () => string>() };
  const examples = texts.flatMap(text => {
    const calls = scriptsIn(text).flatMap(script => callsIn(script, scope));
    if (calls.length === 0) throw invalid('an example has no curl command');
    return calls.map(call => {
      const example = exampleOf(call, lookup);
      requireOnlyValues(example, call, lookup);
      return example;
    });
  });
  if (examples.length === 1) throw invalid('two examples are needed: a write, and a read of the same key');
  if (new Set(examples.flatMap(({ login }) => login ?? [])).size > 1)
    throw invalid('the examples have different logins, but a client has only one', 'write Authorization headers');
  return examples;
}
