/**
 * Compares two results of `signaturesOf`, and names each place where a program for the older one may no longer compile.
 *
 * Values flow `out` to the program (results) or `in` from it (arguments); the arguments of a callback flow the other way.
 * No field may disappear. What flows out must not become optional or wider. What flows in must not become required or
 * narrower. Exported types are checked both ways, since a program may build or read a value of any of them.
 *
 * Additions are not breaks: a new member of an enumeration or of a union of objects, and a new field of an object that no
 * function takes.
 */
export function breaksBetween(before, now) {
  const breaks = new Set();
  const seen = new Set();
  let isReachedFromValue = true;

  function compare(old, current, flow, place) {
    const [sources, targets] = (flow === 'out' ? [current, old] : [old, current]).map(membersOf);
    if (targets.some(target => target === 'unknown' || target === 'any' || target === 'void')) return;
    if (sources.includes('any')) return;
    for (const source of sources) {
      const pairs = targets.map(target => (flow === 'out' ? [target, source] : [source, target]));
      if (isPrimitive(source) && targets.some(target => target === source || target === typeOfLiteral(source)))
        continue;
      const [best] = pairs.filter(pair => likeness(...pair) > 0).toSorted((a, b) => likeness(...b) - likeness(...a));
      if (!best && flow === 'out' && isNewMember(source, targets, sources)) continue;
      const shown = isPrimitive(source) ? source : (source.generic ?? 'another object');
      if (!best) breaks.add(`${place} ${flow === 'out' ? 'may be' : 'rejects'} ${shown}`);
      else if (source.generic) best[0].of.forEach((each, at) => compare(each, best[1].of[at], flow, place));
      else compareObjects(...best, flow);
    }
  }

  /** How well two members of unions correspond; 0 if not at all, as when they have different tags. */
  function likeness(old, current) {
    if (isPrimitive(old) || isPrimitive(current)) return 0;
    if (old.generic || current.generic) {
      if (old.generic !== current.generic || old.of.length !== current.of.length) return 0;
      // A union may have an array of objects and one of numbers.
      const [left, right] = [old, current].map(({ of }) => of.flatMap(membersOf).some(isPrimitive));
      return left === right ? 1 : 0.5;
    }
    if (!before[old].calls !== !now[current].calls) return 0;
    const [fields, others] = [fieldsOf(before[old]), fieldsOf(now[current])];
    const common = [...fields.keys()].filter(name => others.has(name));
    const contradicts = name => {
      const [left, right] = [fields, others].map(each => membersOf(each.get(name).type));
      return [...left, ...right].every(typeOfLiteral) && !left.some(tag => right.includes(tag));
    };
    return common.some(contradicts) ? 0 : (1 + common.length) / (1 + fields.size + others.size - common.length);
  }

  function compareObjects(old, current, flow) {
    const pair = `${old} ${current} ${flow}`;
    if (seen.has(pair)) return;
    seen.add(pair);
    const place = old.replaceAll(/^#(typeof )?|~\d+/g, '');
    const [fields, others] = [fieldsOf(before[old]), fieldsOf(now[current])];
    for (const [name, { type }] of fields) {
      if (others.has(name)) compare(type, others.get(name).type, flow, `${place}.${name}`);
      else breaks.add(`${place}.${name} is gone`);
    }
    for (const [name, { isOptional }] of others) {
      const wasRequired = fields.get(name)?.isOptional === false;
      const isAddition = !isReachedFromValue && !fields.has(name);
      if (flow === 'in' && !isOptional && !wasRequired && !isAddition) breaks.add(`${place}.${name} is required`);
    }
    for (const [at, call] of (before[old].calls ?? []).entries()) {
      compareCalls(call, now[current].calls[at] ?? now[current].calls[0], flow, place);
    }
  }

  function compareCalls(old, current, flow, place) {
    const reverse = flow === 'out' ? 'in' : 'out';
    // A callback of the program may ignore new arguments.
    const count = flow === 'in' ? old.takes.length : Math.max(old.takes.length, current.takes.length);
    for (let at = 0; at < count; at++) {
      compare(old.takes[at] ?? 'undefined', current.takes[at] ?? 'undefined', reverse, `${place}(${at})`);
    }
    compare(old.returns, current.returns, flow, `${place}()`);
  }

  const exported = kind => Object.keys(before).filter(key => !key.startsWith('#') && key.includes(` ${kind} `));
  for (const name of [...exported('value'), ...exported('type')]) {
    const [, kind, place] = name.split(' ');
    isReachedFromValue = kind === 'value';
    if (!(name in now)) breaks.add(`${name} is gone`);
    else for (const flow of kind === 'type' ? ['out', 'in'] : ['out']) compare(before[name], now[name], flow, place);
  }
  return [...breaks].toSorted((a, b) => (a < b ? -1 : 1));
}

const membersOf = type => type.union ?? [type];
const isPrimitive = type => typeof type === 'string' && !type.startsWith('#');

function isNewMember(member, old, current) {
  const isObject = type => typeof type === 'string' && !isPrimitive(type);
  if (isObject(member)) return old.filter(isObject).length > 1 && current.length > old.length;
  const siblings = old.filter(each => typeOfLiteral(each) && typeOfLiteral(each) === typeOfLiteral(member));
  return siblings.length > 0 && siblings.every(each => current.includes(each));
}

function typeOfLiteral(type) {
  if (!isPrimitive(type)) return null;
  return type.startsWith('"') ? 'string' : /^-?\d/.test(type) ? 'number' : null;
}

function fieldsOf({ fields = {} }) {
  return new Map(
    Object.entries(fields).map(([name, type]) => [name.replace(/\?$/, ''), { type, isOptional: name.endsWith('?') }]),
  );
}
