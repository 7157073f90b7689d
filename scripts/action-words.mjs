/**
 * Splits an input of the action into words and expands its variables as Bash does, but never runs a command.
 * The value of a variable is data: its quotes and dollar signs mean nothing.
 */
import { randomInt } from 'node:crypto';

const expansion = /^(?:\$\(\((?:[^()]|\([^()]*\))*\)\)|\$\{(?:[^{}]|\{[^{}]*\})*\}|\$[A-Za-z_]\w*|\$\(|`)/;

/** Throws an `Error` for the user. */
export function expandWords(text, { env, warn }) {
  const words = [];
  let [word, quote, rest] = [null, null, text];
  const append = more => (word = (word ?? '') + more);
  const end = () => {
    if (word !== null) words.push(word);
    word = null;
  };
  const take = pattern => {
    const [found = ''] = pattern.exec(rest) ?? [];
    rest = rest.slice(found.length);
    return found;
  };
  const expand = written => {
    const value = valueOf(written, name => {
      if (Object.hasOwn(env, name)) return env[name];
      return name === 'RANDOM' ? String(randomInt(32_768)) : undefined;
    });
    if (typeof value === 'string') return value;
    // The shell of a node, as in --bin "sh -c '...'", has variables and commands of its own.
    if (/sh\s+-\w*c\s/.test(word ?? '')) return written;
    if (value === undefined) {
      warn(`${written} is not set`);
      return '';
    }
    const problem = `${written} needs a shell; compute the value in an earlier step, or put it in single quotes`;
    // Any text is a valid seed, so every job would silently repeat the same run.
    if (/^(-s|--seed)$/.test(words.at(-1)) || /^(-s|--seed=)/.test(word)) throw new Error(problem);
    warn(problem);
    return written;
  };
  while (rest !== '') {
    if (take(/^\\\n/) || (word === null && take(/^#(?=\s|--).*/))) continue;
    if (quote !== "'" && expansion.test(rest)) {
      const value = expand(take(expansion));
      for (const character of value) {
        if (quote === null && /[ \t\n]/.test(character)) end();
        else append(character);
      }
    } else if (quote !== "'" && take(/^\\(?=.)/s)) append(take(/^./s));
    else if (word === null && env.HOME && take(/^~(?=\/|\s|$)/)) append(env.HOME);
    else if (quote === null && take(/^\s/)) end();
    else if (quote === null ? /^["']/.test(rest) : rest.startsWith(quote)) {
      const mark = take(/^./);
      quote = quote === null ? mark : null;
      append('');
    } else append(take(/^./s));
  }
  if (quote !== null) throw new Error('a quote is not closed');
  end();
  return words;
}

/** Undefined for a variable that is not set; null for a form that is not supported. */
function valueOf(written, lookUp) {
  if (written.startsWith('$((')) return sumOf(written.slice(3, -2), lookUp);
  const [, name, modifier] = /^\$\{([A-Za-z_]\w*)(.*)\}$/s.exec(written) ?? /^\$(\w+)()$/.exec(written) ?? [];
  if (name === undefined) return null;
  const value = lookUp(name);
  if (modifier === '') return value;
  const [, offset, length = Infinity] = /^:(\d*)(?::(\d+))?$/.exec(modifier) ?? [];
  if (offset !== undefined) return value?.slice(Number(offset), Number(offset) + Number(length));
  const [, colon, operator, text] = /^(:?)([-+?])((?:[^$`"'\\]|\$\w+|\$\{\w+\})*)$/.exec(modifier) ?? [];
  if (operator === undefined) return null;
  const other = text.replaceAll(/\$\{(\w+)\}|\$(\w+)/g, (_, braced, bare) => lookUp(braced ?? bare) ?? '');
  const isSet = colon ? Boolean(value) : value !== undefined;
  if (operator === '+') return isSet ? other : '';
  if (operator === '?' && !isSet) throw new Error(`${name}: ${other || 'is not set'}`);
  return isSet ? value : other;
}

/** A matrix counts from 0 and shards from 1: `$((INDEX + 1))`. */
function sumOf(text, lookUp) {
  const sum = text.replaceAll(/\$?\{?([A-Za-z_]\w*)\}?/g, (_, name) => lookUp(name) || '0').replaceAll(/\s/g, '');
  if (!/^\d+([-+]\d+)*$/.test(sum)) return null;
  return String(sum.match(/[-+]?\d+/g).reduce((total, term) => total + BigInt(term), 0n));
}
