/** Values for each key of the configuration's JSON Schema, at and beyond its limits. */

const durations = ['0s', '1ms', '1.5s', '2m', '1h'];
const texts = ['', 'x', 'none', 'all', '/data', '64m', '2n', 'a b', '{node}'];

/** Objects get their required fields, and one other at a time. */
export function samplesOf(schema, definitions, depth = 0) {
  const inner = (each, step = 0) => samplesOf(each, definitions, depth + step);
  if (schema.$ref) return inner(definitions[schema.$ref.split('/').at(-1)]);
  if (schema.anyOf ?? schema.allOf) return (schema.anyOf ?? schema.allOf).flatMap(each => inner(each));
  if (schema.enum) return schema.enum;
  if (Array.isArray(schema.type)) return schema.type.flatMap(type => inner({ type }));
  switch (schema.type) {
    case 'boolean':
      return [true, false];
    case 'integer':
    case 'number':
      return [...new Set([schema.minimum ?? 1, 0, 3, 1.5])];
    case 'array':
      return [...inner(schema.items ?? {}, 1).map(item => [item]), []];
    case 'object': {
      const fields = Object.entries(schema.properties ?? { x: schema.additionalProperties ?? {} });
      const samples = fields.map(([key, field]) => [key, inner(field, 1)]);
      const base = Object.fromEntries(
        samples.filter(([key]) => schema.required?.includes(key)).map(([key, [first]]) => [key, first]),
      );
      return [base, ...samples.flatMap(([key, values]) => values.map(value => ({ ...base, [key]: value })))];
    }
    default:
      return depth > 0 ? ['x', '/data', '2s'] : [...durations, ...texts];
  }
}
