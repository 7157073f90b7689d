/** Reads `curl` command lines as a README prints them. Nothing is executed, and the host of a URL is discarded. */
import { parseArgs } from 'node:util';
import { OrdealError } from '../../../base/errors.ts';
import type { HttpRequest } from '../../../client/http-connection.ts';
import { splitCommand } from '../../../config/command.ts';

export interface Example extends HttpRequest {
  readonly port: number;
  /** `user:password` */
  readonly login: string | undefined;
}

export const curlHint = `--curl 'curl -X PUT localhost:8080/kv/foo -d bar' --curl 'curl localhost:8080/kv/foo'`;

/** Each text may have several lines. Those that are not `curl` commands, such as responses, are skipped. Throws `INVALID_CURL`. */
export function examplesIn(texts: readonly string[]): readonly Example[] {
  const examples = texts.flatMap(text => {
    const joined = text.replaceAll('\r', '').replaceAll(/\\\n/g, ' ');
    const commands = [
      ...joined.matchAll(/^[ \t]*(?:[$%>] +)?(curl[ \t](?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|(?! #)[^\n|>])*)/gm),
    ];
    if (commands.length === 0) throw invalid('each example must begin with curl');
    return commands.map(([, command = '']) => exampleOf(command));
  });
  if (examples.length === 1) throw invalid('two examples are needed: a write, and a read of the same key');
  return examples;
}

function invalid(message: string): OrdealError {
  return new OrdealError(message, { code: 'INVALID_CURL', hint: `for example ${curlHint}` });
}

const withValue =
  'request:X header:H user:u cookie:b url data:d data-raw data-binary data-ascii data-urlencode json output:o write-out:w max-time:m connect-timeout retry cacert user-agent:A dump-header:D';
const withoutValue =
  'get:G silent:s show-error:S verbose:v include:i location:L location-trusted fail:f fail-with-body insecure:k globoff:g no-buffer:N compressed basic http1.1 ipv4:4';

function optionsOf(names: string, type: 'string' | 'boolean') {
  const pairs = names.split(' ').map(each => each.split(':'));
  return Object.fromEntries(pairs.map(([name = '', short]) => [name, { type, ...(short && { short }) }]));
}

const options = { ...optionsOf(withValue, 'string'), ...optionsOf(withoutValue, 'boolean') };

interface Option {
  readonly name: string;
  readonly value: string;
}

function optionsIn(command: string): readonly Option[] {
  // A shell would expand variables outside single quotes. A configuration needs them in braces.
  const braced = command.replaceAll(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|\$\w+/g, part =>
    part.startsWith("'") ? part : part.replaceAll(/(?<!\\)\$([A-Za-z_]\w*)/g, '${$1}'),
  );
  let args: readonly string[];
  try {
    args = splitCommand(braced.replace(/ 2$/, '')).slice(1);
  } catch {
    throw invalid('an example has an unclosed quote');
  }
  return parseArgs({ args: [...args], options, strict: false, tokens: true }).tokens.flatMap(token => {
    if (token.kind !== 'option') return token.kind === 'positional' ? [{ name: 'url', value: token.value }] : [];
    if (!Object.hasOwn(options, token.name)) throw invalid(`the curl option ${token.rawName} is not supported`);
    return [{ name: token.name, value: token.value ?? '' }];
  });
}

function exampleOf(command: string): Example {
  const given = optionsIn(command);
  const all = (wanted: string): readonly string[] =>
    given.filter(({ name }) => name === wanted).map(({ value }) => value);
  const [url = '', ...others] = all('url');
  const [, scheme, login, host, path = ''] = /^(?:(https?):\/\/)?(?:([^/@]*)@)?([^/?#]+)([^#]*)/.exec(url) ?? [];
  if (host === undefined || others.length > 0) throw invalid('each example must have exactly one URL');
  const parts = given.filter(({ name }) => /^(data|json)/.test(name)).map(dataOf);
  const body = parts.length === 0 || all('get').length > 0 ? null : parts.join('&');
  const query = body === null && parts.length > 0 ? `${path.includes('?') ? '&' : '?'}${parts.join('&')}` : '';
  const headers = [
    ...(body === null ? [] : ['content-type: application/x-www-form-urlencoded']),
    ...all('json').flatMap(() => ['content-type: application/json', 'accept: application/json']),
    ...all('cookie').map(cookie => `cookie: ${cookie}`),
    ...all('header'),
  ].map(headerOf);
  return {
    method: all('request').at(-1)?.toUpperCase() ?? (body === null ? 'GET' : 'POST'),
    path: `${path.startsWith('/') ? '' : '/'}${path}${query}`.replaceAll(/[^!-~]+/g, encodeURIComponent),
    headers: Object.fromEntries([...new Map(headers)].filter(([name, value]) => value && name !== 'content-length')),
    body,
    port: Number(/:(\d+)$/.exec(host)?.[1] ?? (scheme === 'https' ? 443 : 80)),
    login: all('user').at(-1) ?? login,
  };
}

function dataOf({ name, value }: Option): string {
  if (name !== 'data-raw' && value.startsWith('@')) throw invalid(`replace ${value} with the content of that file`);
  if (name !== 'data-urlencode') return value;
  const start = value.indexOf('=') + 1;
  const encoded = value
    .slice(start)
    .replaceAll(/(\$?\{\w+\})|[^]/gu, (part, kept?: string) => kept ?? encodeURIComponent(part));
  return (start > 1 ? value.slice(0, start) : '') + encoded;
}

function headerOf(line: string): [string, string] {
  const [, name, value = ''] = /^([\w.-]+) *:(.*)$/.exec(line) ?? [];
  if (name === undefined) throw invalid('a header must have the form "Name: value"');
  return [name.toLowerCase(), value.trim()];
}
