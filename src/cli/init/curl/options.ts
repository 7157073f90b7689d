/** The options of curl that an example may have. Any other could change the request, so it is rejected. */
import { parseArgs } from 'node:util';
import { invalid } from './invalid.ts';

export interface Option {
  /** The long name. An argument that belongs to no option is a `url`. */
  readonly name: string;
  readonly value: string;
}

/** `name:short` */
const forRequest = {
  string: `request:X url url-query header:H user:u oauth2-bearer cookie:b user-agent:A referer:e
    data:d data-ascii data-binary data-raw data-urlencode json`,
  boolean: 'get:G head:I globoff:g path-as-is',
};

/** These concern curl's output, its patience or its connection. Responses are decoded with or without `--compressed`. */
const withoutEffect = {
  string: `output:o output-dir write-out:w dump-header:D cookie-jar:c stderr trace trace-ascii
    max-time:m connect-timeout retry retry-delay retry-max-time max-redirs max-filesize limit-rate keepalive-time
    cacert capath noproxy`,
  boolean: `silent:s show-error:S verbose:v include:i show-headers progress-bar:# no-progress-meter no-buffer:N
    remote-name:O remote-header-name:J create-dirs trace-time fail:f fail-with-body fail-early disable:q
    location:L location-trusted post301 post302 post303 retry-connrefused retry-all-errors
    insecure:k tlsv1.2 tlsv1.3 ssl-no-revoke compressed basic http1.1 http2 ipv4:4 ipv6:6 tcp-nodelay no-keepalive`,
};

const options = Object.fromEntries(
  (['string', 'boolean'] as const).flatMap(type =>
    `${forRequest[type]} ${withoutEffect[type]}`.split(/\s+/).map(entry => {
      const [name = '', short] = entry.split(':');
      return [name, { type, ...(short && { short }) }] as const;
    }),
  ),
);

export function optionsIn(args: readonly string[]): readonly Option[] {
  return parseArgs({ args: [...args], options, strict: false, tokens: true }).tokens.flatMap(token => {
    if (token.kind !== 'option') return token.kind === 'positional' ? [{ name: 'url', value: token.value }] : [];
    const { name, rawName, value } = token;
    if (!Object.hasOwn(options, name))
      throw invalid(
        `the curl option ${rawName} is not supported`,
        'remove it, or write the request with -X, -H and -d',
      );
    if ((options[name]?.type === 'string') !== (value !== undefined))
      throw invalid(`the curl option ${rawName} ${value === undefined ? 'needs a' : 'takes no'} value`);
    return [{ name, value: value ?? '' }];
  });
}
