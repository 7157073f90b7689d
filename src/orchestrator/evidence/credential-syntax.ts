/**
 * Finds credentials in a text by what introduces them: the name of a setting, a flag, or their place in a connection string.
 *
 * Quoting is handled apart from syntax: each level of it is read with the same plain patterns.
 *
 * How it can mislead: a credential with an unusual name, or as a positional argument, is not found.
 */
import { type Secret, shortestSecret } from '../../base/secrets/search.ts';
import { levelsOf } from './quoting-levels.ts';

/** How the name of a credential ends. etcd's cluster token is only a name. */
export const secretName = [
  'password|passwd|passphrase|secret|(?<!initial[-_]cluster[-_])token|requirepass|masterauth|erlang[-_]cookie',
  '(?<=[-_.])(?:pass|pwd?)|(?:ssh|store|key)pass|(?:root|bind)pw|secret[-_]key[-_]base',
  '(?:api|access|account|secret|master|admin|auth|private|encryption|signing|licen[cs]e)[-_.]?key',
].join('|');

/** Whose credential it is, as in `DB_PASSWORD_ADMIN`. Other endings, such as `_FILE` or `_POLICY`, name something else. */
const owner = '[-_.](?:admin|root|app|primary|replica|prod|production|staging|dev|test|old|new)';

/** Also names that often select a method, which `isCredential` tells by the value. */
const settingName = String.raw`(?:${secretName}|(?<![a-z])(?:pwd|pass|auth))(?:${owner})?(?:_?\d+)?`;
const inName = new RegExp(`${settingName}$`, 'i');

const doubleQuoted = String.raw`"(?<double>(?:\\.|""|[^"\\\n\0])+)"`;
/** Shells, SQL and libpq each have a way to write a quote within quotes. */
const singleQuoted = String.raw`\$?'(?<single>(?:'\\''|'"'"'|''|\\.|[^'\\\n\0])+)'`;
const quoted = `${doubleQuoted}|${singleQuoted}`;
/** An escaped quote or line break belongs to the next level, and `;name=` or `&name=` to the next setting. */
const bare = String.raw`(?<bare>(?:(?![;&,][\w. -]+=)(?:\\[^\0"'nrt\\]|[^\s\0"'\\]))+)`;
const word = `(?:${quoted}|${bare})`;
/** The words of a command are joined by NUL. */
const wholeWord = String.raw`(?<whole>[^\0]+)`;
/** Between the words of a line, or the items of a list in JSON or YAML. */
const nextWord = String.raw`(?: +|["'],\s*(?=["'])|, +(?=[^\s,\]]+[,\]])|["']?\r?\n[ \t]*- +)`;
const argument = String.raw`(?:\0(?!-)${wholeWord}|${nextWord}(?!-)${word})`;
const inCode = `(?:${quoted}|\`(?<template>[^\`\\n]+)\`)`;
const wordStart = String.raw`(?<![^\s\0"'])`;
/** Up to one of its flags. */
const command = (programs: string): string =>
  String.raw`(?<![\w.-])(?:${programs})["']?(?=[\s\0,])[^\n;|&]{0,500}?${wordStart}`;
const named = String.raw`(?<![\w.-])(?<name>[\w.-]{0,80}?${settingName})`;
const flag = String.raw`--?(?!-|no-|skip-|ask-)(?<name>[\w.-]{0,80}?(?:${secretName}))`;
const mysql = String.raw`(?:mysql|mariadb)[\w-]*`;

/** With the variable that stands for the value, unless the pattern captures a name. */
const syntaxes: readonly (readonly [name: string, pattern: RegExp])[] = [
  // libpq, JDBC, ODBC, query strings, assignments, JSON and XML attributes.
  [
    '',
    pattern(
      String.raw`${named}["']?(?:=|[ \t]*(?:=>|:=|[:=])[ \t]*(?=["']))(?:\{(?<braced>[^"'}\n]+)\}(?=;|$)|${word})`,
    ),
  ],
  ['', pattern(String.raw`(?<=^|\0)${named}=(?!["'])(?<whole>[^\0\n]+)(?=\0)(?<=\0-[^\0]+)`)],
  ['', pattern(String.raw`${named}(?:[ \t]+=[ \t]*|[=:][ \t]+)(?![\w.-]+=)${bare}`)],
  // YAML, INI and properties.
  ['', pattern(String.raw`^[ \t-]*${named}(?:[ \t]*:|[ \t]+=)[ \t]*(?<whole>[^\s"'](?:(?! #)[^\n\r\0])*)`)],
  ['', pattern(String.raw`${named}:[ \t]*[|>][+-]?\r?\n[ \t]+(?<whole>[^\r\n]+)`)],
  ['', pattern(String.raw`${named}:[ \t]*\r?\n[ \t]+(?:${quoted}|(?<whole>[^\s"'#[{-][^\s:]*))[ \t]*\r?$`)],
  ['', pattern(String.raw`^[ \t]*(?=\w+\.)${named}[ \t]+(?![=:])${bare}[ \t]*\r?$`)],
  ['', pattern(String.raw`<${named}(?: [^<>\n]*)?>(?:<!\[CDATA\[(?<data>[^\n]+?)\]\]>|(?<whole>[^<\n]+))</`)],
  // The name is itself a value, as in Kubernetes, Spring and Hadoop.
  [
    '',
    pattern(
      String.raw`\b(?:name|key)["']?[ \t]*[:=][ \t]*["']?${named}["']?[\s,]+["']?value["']?[ \t]*[:=][ \t]*${word}`,
    ),
  ],
  ['', pattern(String.raw`<name>${named}</name>\s*<value>(?<whole>[^<\n]+)</`)],
  // Defaults in a shell.
  ['', pattern(String.raw`\$\{${named}:?[-=](?<whole>[^}\n]+)\}`)],
  // Source code: subscripts, types and fallbacks; arguments; macros, EDN and Erlang terms.
  [
    '',
    pattern(
      String.raw`${named}(?:["']\][ \t]*=|:[ \t]*\w+[ \t]*=|[ \t]*[:=](?:[ \t]*[\w.]+[ \t]*(?:\?\?|\|\|))?)[ \t]*${inCode}`,
    ),
  ],
  ['', pattern(String.raw`\(["']${named}["'],[ \t]*${inCode}\)`)],
  ['', pattern(String.raw`\.(?:set|with)(?<name>\w{0,40}?(?:${secretName}))\(${inCode}\)`)],
  ['', pattern(String.raw`(?:#define |(?<![^\s{]):|\{)${named}(?:[ \t]+|,[ \t]*(?:<<)?)${doubleQuoted}`)],
  // Settings of Redis, Sentinel, OpenLDAP and Erlang's vm.args.
  [
    'ACL_PASSWORD',
    pattern(
      String.raw`\b(?:set)?user[ \0]\S+?[ \0](?:[^\n]{0,200}?[ \0])?on[ \0](?:[^\n]{0,200}?[ \0])??["']?>${bare}`,
    ),
  ],
  ['', pattern(String.raw`\bsentinel (?<name>auth-pass) \S+ ${word}`)],
  ['ERLANG_COOKIE', pattern(`${wordStart}-setcookie${argument}`)],
  ['', pattern(String.raw`^[ \t\ufeff]*(?<name>requirepass|masterauth|rootpw|bindpw|password)[ \t]+(?![=:])${word}`)],
  ['', pattern(String.raw`(?:["']\ufeff?|\bset )(?<name>requirepass|masterauth) +(?![=:])${word}`)],
  ['', pattern(String.raw`^[ \t]*(?:ENV|ARG)[ \t]+${named}[ \t]+${word}`)],
  ['', pattern(`${wordStart}${flag}${argument}`)],
  ['SQL_PASSWORD', pattern(String.raw`\bpassword(?: for \S+ *= *|[ (]+)E?${singleQuoted}`)],
  ['SQL_PASSWORD', pattern(String.raw`\bidentified (?:with \w+ )?by[ (]+(?:${quoted})`)],
  ['URL_PASSWORD', pattern(String.raw`://[^\s\0/:@"]*:(?<whole>[^\s\0/"]+)@`)],
  // A password in base64 may have a slash that nobody escaped.
  ['URL_PASSWORD', pattern(String.raw`://[\w.-]*:(?!\d+/)(?<whole>[\w+/=-]+)@`)],
  // A token in place of the user, and the signature of a signed URL.
  ['URL_TOKEN', pattern(String.raw`\b(?:https?|nats)://(?<whole>[\w-]{20,})@`)],
  ['URL_SIGNATURE', pattern(String.raw`[?&](?:sig|x-amz-signature)=(?<whole>[\w%+/=-]{20,})`)],
  // Go's MySQL driver, and Oracle.
  [
    'DSN_PASSWORD',
    pattern(String.raw`(?<![\w.:-])[\w.-]+:(?!//)(?<whole>[^\s\0"]{1,200})@(?:(?:tcp[46]?|unix)?\(|/\w)`),
  ],
  ['DSN_PASSWORD', pattern(String.raw`\boracle:\w+:\w+/${word}@`)],
  ['AUTHORIZATION', pattern(String.raw`authorization["']?[ \t]*[:=][ \t]*["']?(?:basic|bearer|token|apikey) +${bare}`)],
  ['API_TOKEN', pattern(String.raw`\bx-[\w-]*(?:token|key):[ \t]*${bare}`)],
  ['MYSQL_PASSWORD', pattern(String.raw`${command(mysql)}-p(?:(?<=\0-p)${wholeWord}|${word})`, 'gm')],
  ['CLI_PASSWORD', pattern(`${command('(?:redis|valkey|keydb)-cli')}(?:-a|--pass)${argument}`, 'gm')],
  ['CLI_PASSWORD', pattern(`${command(String.raw`mongo\w*|cqlsh|sshpass|rabbitmqadmin`)}-p${argument}`, 'gm')],
  ['CLI_PASSWORD', pattern(`${command(String.raw`sqlcmd|mosquitto_\w+`)}-P${argument}`, 'gm')],
  ['CLI_PASSWORD', pattern(`${command(String.raw`ldap\w+`)}-w${argument}`, 'gm')],
  [
    'CLI_PASSWORD',
    pattern(String.raw`${command('curl|etcdctl')}(?:-u|--user)(?:["'], *|[=\0 ]*)["']?[\w.@-]+:${bare}`, 'gm'),
  ],
  // GitHub, GitLab, Slack, Stripe, Vault, npm and JSON web tokens.
  [
    'TOKEN',
    pattern(
      String.raw`(?<![\w-])(?<whole>(?:gh[pousr]_|github_pat_|glpat-|xox[abp]-|sk_live_|hvs\.|npm_(?=[^_]{30})|eyJ[\w-]+\.eyJ[\w-]+\.)[\w-]{20,})`,
      'g',
    ),
  ],
];

function pattern(source: string, flags = 'gim'): RegExp {
  return new RegExp(source, `${flags}d`);
}

/** One reading of a credential. Positions are in the original text. */
export interface Sighting extends Secret {
  /** Where its name, flag or URL begins. */
  readonly introducedAt: number;
  /** Whether only its name shows what it is, so that in a program it may be an expression. */
  readonly isByName: boolean;
  readonly begin: number;
  readonly end: number;
}

/** In `${NAME:-default}`, the default is the credential. */
const withDefault = /^(\$+\{\w+:?[-=])([^}]+)\}$/;

/** Sightings at different levels of quoting may overlap. */
export function credentialsIn(text: string): readonly Sighting[] {
  const found: Sighting[] = [];
  for (const { text: level, origin } of levelsOf(text)) {
    for (const [usualName, syntax] of syntaxes) {
      for (const match of level.matchAll(syntax)) {
        const { name = usualName, ...forms } = match.groups ?? {};
        const [form = '', written = ''] = Object.entries(forms).find(([, each]) => each !== undefined) ?? [];
        // Punctuation after a bare word more likely ends the statement.
        const whole = form === 'bare' ? written.replace(/[;,&|)\]]+$/, '') : written.trimEnd();
        const [, variable = '', value = whole] = withDefault.exec(whole) ?? [];
        if (!isCredential({ name, value })) continue;
        const at = (match.indices?.groups?.[form]?.[0] ?? 0) + variable.length;
        const place = { introducedAt: origin(match.index), begin: origin(at), end: origin(at + value.length) };
        found.push({ name: variableName(name), value, isByName: usualName === '', ...place });
      }
    }
  }
  return found;
}

/** For a variable or a field, whose name and value are known. */
export function credentialNamed(name: string, value: string): readonly Secret[] {
  return inName.test(name) && isCredential({ name, value }) ? [{ name: variableName(name), value }] : [];
}

export interface SpelledSecret extends Secret {
  /** What was read from it at each level of quoting. */
  readonly readings?: readonly string[];
}

/** The parts of the text that spell the sightings. Overlapping ones are joined. */
export function spelledIn(text: string, sightings: readonly Sighting[]): readonly SpelledSecret[] {
  const joined: { name: string; begin: number; end: number; readings: string[] }[] = [];
  for (const { name, value, begin, end } of sightings.toSorted((one, other) => one.begin - other.begin)) {
    const last = joined.at(-1);
    if (last && begin < last.end) {
      last.end = Math.max(last.end, end);
      last.readings.push(value);
    } else joined.push({ name, begin, end, readings: [value] });
  }
  return joined.map(({ name, begin, end, readings }) => ({ name, value: text.slice(begin, end), readings }));
}

/** The forms in which a program may print the value: unescaped, or without what may belong to the next statement. */
export function printedForms({ name, value, readings = [] }: SpelledSecret): readonly Secret[] {
  const levels = [...new Set([value, ...readings])].flatMap(levelsOf).map(({ text }) => text);
  const forms = levels.flatMap(level => [level, level.replaceAll("''", "'"), level.replace(/[;&|<>].*/s, '')]);
  return Array.from(new Set(forms), form => ({ name, value: form }));
}

/** Names such as `private-key` are also used for the file that holds one. */
export function isPath(value: string): boolean {
  return /^["']?\.?(\/[a-z\d._-]+){2,}["']?$/.test(value);
}

const keyword =
  /^(required?|request(ed)?|optional|(en|dis)abled?|(pass|user)word|kerberos|anonymous|internal|external|default|simple|static|bearer|string|\(redacted\))$/i;
/** Only under a name such as `auth`: a password may begin in the same way. */
const method = /^(scram|sasl|oauth|x509|mtls)[\w-]*$/i;
/** A shell in the container, or a template, expands these. */
const reference = /^\$+(\w+$|[({])|^\{\{|^\{[\w.:-]+\}$|^%\w+%$|^<[\w -]+>$/;
/** As in `"jsonwebtoken": "^9.0.2"`. */
const version = /^[~^<>=]*v?\d+\.\d+\.[\dx]+$/;

function isCredential({ name, value }: Secret): boolean {
  if (value.length < shortestSecret || isPath(value)) return false;
  if (name === 'PWD' && value.startsWith('/')) return false;
  if (/auth/i.test(name) && method.test(value)) return false;
  return ![keyword, reference, version].some(each => each.test(value));
}

function variableName(name: string): string {
  return name
    .toUpperCase()
    .replaceAll(/\W/g, '_')
    .replace(/^[_\d]+/, '');
}
