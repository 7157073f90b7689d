/** Filler that a store cannot compress away. */
import { createHash } from 'node:crypto';

/** Base64 text without repetitions, which dictionary compression cannot shorten. The same seed gives the same text. */
export function noise(seed: string, length: number): string {
  const hash = createHash('shake128', { outputLength: Math.ceil((3 * length) / 4) });
  return hash.update(seed).digest('base64url').slice(0, length);
}
