/** Finds the credentials that a container's description spells out: in variables, build arguments, flags and URLs. */
import type { Secret } from '../../base/secrets/search.ts';
import type { ContainerSpec } from '../../runtime/docker/spec.ts';

/** How the name of a credential ends. etcd's cluster token is only a name. */
export const secretName = [
  'password|passwd|passphrase|secret|(?<!initial[-_]cluster[-_])token|requirepass|masterauth|erlang[-_]cookie',
  '(?<=[-_.])(?:pass|pwd)',
  '(?:api|access|secret|master|admin|auth|private|encryption|signing|licen[cs]e)[-_]?key',
].join('|');

const inName = new RegExp(`(?:${secretName})$`, 'i');
/** The words of a command are joined by NUL. One of them may be a script. */
const inFlag = new RegExp(
  String.raw`(?<![^\s\0])--?(?!-|no-|skip-|ask-)([\w.-]*?(?:${secretName}))(?:\0(?!-)([^\0]+)|(?:=| +(?!-))(?:"([^"]+)"|'([^']+)'|([^\s\0;&|"']+)))`,
  'gi',
);
const inUrl = /:\/\/[^\s\0/:@]*:([^\s\0/]+)@/g;

/** Names such as `private-key` are also used for the file that holds one. */
export function isPath(value: string): boolean {
  return /^["']?\.?(\/[a-z\d._-]+){2,}["']?$/.test(value);
}

/** The names are those of variables, and may repeat. */
export function secretsIn({
  environment,
  image,
  entrypoint = [],
  command = [],
  healthy,
}: ContainerSpec): readonly Secret[] {
  const variables = Object.entries({ ...image.build?.arguments, ...environment });
  const texts = [
    [...entrypoint, ...command].join('\0'),
    healthy?.test.join('\0') ?? '',
    ...variables.map(([, text]) => text),
  ];
  const embedded = texts.flatMap(text => [
    ...Array.from(text.matchAll(inFlag), ([, name = '', ...forms]) => ({
      name: name.toUpperCase(),
      value: forms.join(''),
    })),
    ...Array.from(text.matchAll(inUrl), ([, value = '']) => ({ name: 'URL_PASSWORD', value })),
  ]);
  return [
    ...variables.filter(([name]) => inName.test(name)).map(([name, value]) => ({ name, value })),
    // A shell in the container expands these.
    ...embedded.filter(({ value }) => !/^\$+(\w+$|\()/.test(value)),
  ]
    .filter(({ value }) => !isPath(value))
    .map(({ name, value }) => ({ name: name.replaceAll(/\W/g, '_'), value }));
}
