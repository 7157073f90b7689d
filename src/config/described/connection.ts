/**
 * Reads the `connection` block of a system: `{user, password, database, tls}`. Texts may use `${VARIABLE}`.
 */
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { OrdealError } from '../../base/errors.ts';
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import { readLimited } from '../../base/read-limited.ts';
import { connectionKeys } from '../../client/connection-spec.ts';
import { type DeclaredConnection, type DeclaredTls, loadTls } from '../../client/declared-connection.ts';
import type { TlsSpec } from '../../client/tls.ts';
import type { DescribedClient } from '../../system/described/described.ts';
import type { Lookup } from '../environment/variables.ts';
import type { FileContext } from '../forms.ts';
import {
  booleanOf,
  type Field,
  invalidKey,
  invalidValue,
  memberOf,
  membersOf,
  optional,
  placeOf,
  someTextOf,
  textOf,
  withPlace,
} from '../yaml/field.ts';
import { onlyInBraces, substituted } from './request-variables.ts';

const text = z.string().exactOptional();

/** The block in `plan.json`. */
export const connectionSchema: z.ZodType<DeclaredConnection> = z.strictObject({
  user: text,
  password: text,
  database: text,
  tls: z
    .strictObject({
      caFile: text,
      certFile: text,
      keyFile: text,
      serverName: text,
      insecure: z.boolean().exactOptional(),
    })
    .exactOptional(),
});

interface Reading {
  readonly directory: string;
  readonly read: (field: Field) => string;
}

/** `system` is the map that holds the block. `client.tls` is an alias of `connection.tls`. */
export function connectionOf(
  system: Field,
  client: DescribedClient,
  context: FileContext,
): DeclaredConnection | undefined {
  const [block, alias] = [memberOf(system, 'connection'), memberOf(system, 'client', 'tls')];
  const members = new Map(isSet(block) ? membersOf(block, connectionKeys) : []);
  if (isSet(alias) && members.has('tls')) throw invalidKey(alias, 'tls is already set in connection');
  if (isSet(alias) && !(client.type === 'http' && client.http.tls)) members.set('tls', alias);
  if (members.size === 0) return undefined;
  const lookup = variablesOf(system, context);
  const read = (field: Field): string => {
    const written = textOf(field);
    // A module may have inserted a secret itself, and its dollar signs start no variable.
    if (context.environment.secrets.some(({ value }) => value === written)) return written;
    return context.environment.perShard(() => substituted(onlyInBraces(written), lookup, field));
  };
  return withoutUndefined({
    user: optional(members, 'user', read) || undefined,
    password: optional(members, 'password', read),
    database: optional(members, 'database', read) || undefined,
    tls: optional(members, 'tls', field => tlsOf(field, { directory: context.directory, read })),
  });
}

/** The `tls` of an HTTP client, if it has only `ca` and `insecure`. Its plan holds the certificate, and runs without the file. */
export function embeddedTlsOf(field: Field, directory: string): TlsSpec | undefined {
  if (isJsonObject(field.value) && Object.keys(field.value).some(key => key !== 'ca' && key !== 'insecure'))
    return undefined;
  const declared = tlsOf(field, { directory, read: someTextOf });
  return declared && loadTls(declared);
}

function isSet({ value }: Field): boolean {
  return value !== undefined && value !== null;
}

/** The environment, and then the `.env` of the compose project and its other files of variables. */
function variablesOf(system: Field, { directory, environment }: FileContext): Lookup {
  const compose = memberOf(system, 'compose');
  const [file] = [compose.value].flat();
  if (typeof file !== 'string') return environment.lookup;
  const path = resolve(directory, file);
  return name =>
    environment.withDefaults(resolve(/\.(ya?ml|json)$/.test(path) ? dirname(path) : path, '.env'))(name) ??
    environment.fromFiles(name);
}

function tlsOf(field: Field, reading: Reading): DeclaredTls | undefined {
  if (!isJsonObject(field.value)) return booleanOf(field) ? {} : undefined;
  const members = membersOf(field, ['ca', 'cert', 'key', 'server-name', 'insecure']);
  if (members.has('cert') !== members.has('key')) throw invalidValue(field, 'needs both cert and key, or neither');
  const tls = withoutUndefined({
    caFile: optional(members, 'ca', each => pemFile(each, 'certificate', reading)),
    certFile: optional(members, 'cert', each => pemFile(each, 'certificate', reading)),
    keyFile: optional(members, 'key', each => pemFile(each, 'private key', reading)),
    serverName: optional(members, 'server-name', reading.read) || undefined,
    insecure: optional(members, 'insecure', booleanOf),
  });
  withPlace(placeOf(field), () => loadTls(tls));
  return tls;
}

function pemFile(field: Field, kind: 'certificate' | 'private key', { directory, read }: Reading): string {
  const name = read(field) || someTextOf(field);
  if (name.includes('-----BEGIN')) throw invalidValue(field, 'must be the path of a file, not its content');
  const path = resolve(directory, name);
  let content: string;
  try {
    content = readLimited(path);
  } catch (error) {
    if (error instanceof OrdealError) throw error;
    throw invalidValue(field, `cannot be read: ${(error as Error).message}`);
  }
  const label = `${kind.toUpperCase()}-----`;
  if (content.includes(label)) return path;
  throw invalidValue(field, `is not a PEM ${kind}`, `name the file that begins with -----BEGIN ${label}`);
}
