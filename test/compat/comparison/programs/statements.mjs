/** Statements that read, narrow, build and call every type that the exports reach. `../../signatures.mjs` describes the types. */

const isLiteral = reference => typeof reference === 'string' && /^(".*"|-?\d+|true|false)$/.test(reference);
const isPlain = reference =>
  isLiteral(reference) || ['string', 'number', 'boolean', 'bigint', 'null', 'undefined'].includes(reference);
const membersOf = reference => reference.union ?? [reference];
const requiredIn = ({ fields = {} }) => Object.keys(fields).filter(field => /^[\w-]+$/.test(field));

export function statementsFor(signatures) {
  const statements = new Map();
  const seen = new Set();
  const queue = Object.keys(signatures)
    .filter(key => !key.startsWith('#'))
    .map(key => {
      const [entry, kind, name] = key.split(' ');
      const path = `${kind === 'value' ? 'typeof ' : ''}import('${entry}').${name}`;
      return { name: entry === 'ordeal' ? name : `${entry}.${name}`, path, reference: signatures[key] };
    });
  // The loop also reaches the parts that it adds.
  for (const [at, { name, path, reference }] of queue.entries()) {
    const place = { name, type: `T${at}`, reference, shape: signatures[reference] };
    const identity = JSON.stringify(reference);
    const isFirst = !seen.has(identity);
    seen.add(identity);
    const uses = [['name', `type ${place.type} = ${path};`], ...usesOfValue(place, { isFirst })];
    if (isFirst) {
      uses.push(...usesOfShape(place), ...narrowings(place, signatures));
      queue.push(...partsOf(place, signatures));
    }
    for (const [use, code] of uses) {
      let unique = `${use}/${name}`;
      while (statements.has(unique)) unique += "'";
      statements.set(unique, code);
    }
  }
  return Array.from(statements, ([name, code]) => ({ name, code }));
}

function* usesOfValue({ type, reference }, { isFirst }) {
  const members = membersOf(reference);
  yield ['read', `(value: ${type}): ${widened(reference)} => value;`];
  if (members.some(isPlain)) yield ['write', `(value: ${members.filter(isPlain).join(' | ')}): ${type} => value;`];
  if (members.some(({ generic }) => generic === 'Array')) {
    const others = new Set(members.filter(isPlain).map(widened));
    const tests = [...others].map(other => (other === 'null' ? 'value === null' : `typeof value === '${other}'`));
    yield ['iterate', `(value: ${type}) => ${[...tests, 'value.map(item => item)'].join(' || ')};`];
  }
  if (isFirst && members.length > 1 && members.some(isLiteral) && members.every(isPlain))
    yield ['switch', exhaustiveSwitch(type, 'value', members)];
}

function widened(reference) {
  if (reference.union) return [...new Set(reference.union.map(widened))].join(' | ');
  if (reference.generic === 'Array') return `readonly (${widened(reference.of[0])})[]`;
  if (reference.generic === 'Promise') return `Promise<${widened(reference.of[0])}>`;
  if (isLiteral(reference)) return typeof JSON.parse(reference);
  if (isPlain(reference)) return reference;
  return reference.generic || reference.startsWith('#') ? '{}' : 'unknown';
}

function exhaustiveSwitch(type, subject, literals) {
  return `(value: ${type}): number => { switch (${subject}) { ${literals.map(each => `case ${each}:`).join(' ')} return 1; } };`;
}

function* usesOfShape({ type, shape }) {
  if (shape?.fields) {
    const keys = ['never', ...requiredIn(shape).map(field => `'${field}'`)].join(' | ');
    yield ['build', `(value: Pick<${type}, ${keys} | (keyof ${type} & symbol)>): ${type} => value;`];
  }
  for (const { takes } of shape?.calls ?? []) {
    const given = takes.map((_, at) => `given[${at}]`);
    yield ['call', `(call: ${type}, given: Parameters<${type}>) => call(${given.join(', ')});`];
  }
}

function* narrowings({ type, reference }, signatures) {
  const shapes = reference.union?.map(member => signatures[member]).filter(shape => shape?.fields) ?? [];
  if (shapes.length < 2) return;
  const objects = `Extract<${type}, object>`;
  for (const field of new Set(shapes.flatMap(requiredIn))) {
    const union = [...new Set(shapes.flatMap(({ fields }) => (fields[field] ? membersOf(fields[field]) : [])))];
    yield [
      `narrow-by-${field}`,
      `(value: ${objects}): (${widened({ union })})[] => ('${field}' in value ? [value['${field}']] : []);`,
    ];
    if (!shapes.every(({ fields }) => field in fields)) continue;
    yield [`read-${field}`, `(value: ${objects}) => value['${field}'];`];
    if (union.every(isLiteral)) yield [`switch-on-${field}`, exhaustiveSwitch(objects, `value['${field}']`, union)];
  }
}

function* partsOf({ name, type, reference, shape }, signatures) {
  const part = (suffix, path, inner) => ({ name: name + suffix, path, reference: inner });
  const present = reference.union?.filter(member => member !== 'null' && member !== 'undefined') ?? [];
  for (const member of present.filter(each => !isPlain(each))) {
    if (present.length === 1) yield part('!', `NonNullable<${type}>`, member);
    else if (member.generic) yield part('!', `Extract<${type}, ${widened(member)}>`, member);
    else if (signatures[member]) {
      const { label, pattern } = patternOf(signatures[member]);
      yield part(`<${label}>`, `Extract<${type}, ${pattern}>`, member);
    }
  }
  if (reference.generic === 'Promise') yield part('.then', `Awaited<${type}>`, reference.of[0]);
  if (['Array', 'Set', 'Iterable'].includes(reference.generic))
    yield part('[]', `${type} extends Iterable<infer Item> ? Item : never`, reference.of[0]);
  for (const [key, inner] of Object.entries(shape?.fields ?? {})) {
    const field = key.replace(/\?$/, '');
    if (!field.startsWith('@')) yield part(`.${field}`, `${type}[${field === '[]' ? 'string' : `'${field}'`}]`, inner);
  }
  for (const { takes, returns } of shape?.calls?.slice(-1) ?? []) {
    yield part('()', `ReturnType<${type}>`, returns);
    for (const [at, inner] of takes.entries()) yield part(`(${at})`, `Parameters<${type}>[${at}]`, inner);
  }
}

/** What selects a member of a union: its literal fields, or else the presence of its required ones. */
function patternOf(shape) {
  const required = requiredIn(shape);
  const tags = required.filter(field => isLiteral(shape.fields[field]));
  const fields =
    tags.length > 0 ? tags.map(tag => `'${tag}': ${shape.fields[tag]}`) : required.map(field => `'${field}': unknown`);
  return { label: shape.fields?.[tags[0]] ?? required[0] ?? '', pattern: `object & { ${fields.join('; ')} }` };
}
