/** The configuration reference, from the published schema. */
import { describedKeys } from '../../../build/config/described/described.js';
import { read } from '../files.mjs';
import { code, described, prose, table, typeOf } from './markdown.mjs';

export function configurationPage() {
  const { definitions, properties } = JSON.parse(read('docs/ordeal.schema.json'));
  return [
    '# Configuration',
    'See the [guide](../guides/configuration.md) for examples. Durations have a unit: `500ms`, `15s`, `2m`.',
    '## Run keys',
    'Valid at the top level and in cases, profiles and the matrix.',
    keyTable(definitions),
    '## Top-level keys',
    'Keys that start with `x-` are ignored and can hold YAML anchors.',
    keyTable(properties),
    '## Case keys',
    keyTable(properties.cases.items.properties),
    '## Custom systems',
    'Keys under `system`. The container keys, from `image` on, cannot be combined with `compose`.',
    table(['Key', 'Description'], described(describedKeys, 'system-keys.yaml')),
  ];
}

function keyTable(properties) {
  const rows = Object.entries(properties)
    .filter(([, schema]) => !schema.$ref)
    .map(([key, schema]) => {
      const [, description, fallback] = /^(.*?)(?: \(default: (.*)\))?$/s.exec(schema.description ?? '');
      return [code(key), typeOf(schema), prose(fallback), prose(description)];
    });
  return table(['Key', 'Type', 'Default', 'Description'], rows);
}
