/**
 * `docs/ordeal.schema.json` tells editors which keys a configuration may have. It is made of the keys that are read, and of what
 * `ordeal run --help` says about the flags of the same name.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { subcommand } from '../../src/cli/run/run.ts';
import { runFileSchema } from '../../src/config/run-file.ts';

const help = new Map(subcommand.options.map(({ long, description }) => [long?.slice(2), description]));
const definitions = Object.fromEntries(
  Object.entries(runFileSchema.definitions).map(([key, schema]) => {
    const description = help.get(key) ?? help.get(key.replace(/s$/, ''));
    return [key, description === undefined ? schema : { description, ...schema }];
  }),
);
// The draft that editors know best.
const schema = { $schema: 'http://json-schema.org/draft-07/schema#', ...runFileSchema, definitions };

test('the schema for editors is published', async () => {
  const text = `${JSON.stringify(schema, null, 2)}\n`;
  await expect(text).toMatchFileSnapshot('../../docs/ordeal.schema.json');
});

describe('the schema', () => {
  const accepts = (content: string): boolean =>
    z.fromJSONSchema(schema as never).safeParse(parse(content, { merge: true })).success;
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const files = ['test/toggles', 'examples/compose-store', 'examples/grpc-store', 'examples/max-register'].flatMap(
    folder =>
      readdirSync(`${root}/${folder}`)
        .filter(name => name.endsWith('.yaml') && !['restart.yaml', 'compose.yaml'].includes(name))
        .map(name => `${folder}/${name}`),
  );

  test.each(files)('accepts %s', file => {
    expect(accepts(readFileSync(`${root}/${file}`, 'utf8'))).toBe(true);
  });

  test.each([
    'systm: toy',
    'nodes: 0',
    'network: overlai',
    'cases: [{expect: pass}]',
    'profiles: {gate: {cases: []}}',
    'system: {imag: a}',
  ])('refuses %s', content => {
    expect(accepts(content)).toBe(false);
  });
});
