/**
 * Reads the declarative gRPC client. It has the steps and rules of the HTTP client, with methods and status names:
 *
 *     client:
 *       proto: kv.proto
 *       port: 7000
 *       functions:
 *         read: {request: {method: KV/Get, message: {key: '{key}'}}, ok: {value: $.value}, not-found: NOT_FOUND}
 *
 * Methods, messages and JSON paths are checked against the `.proto` files before anything starts.
 */
import { resolve } from 'node:path';
import type { Type } from 'protobufjs';
import { present } from '../../base/assert.ts';
import { suggestion } from '../../base/by-name.ts';
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import { driver } from '../../client/driver.ts';
import { checkTemplate, MessageError, messageTypeOf } from '../../client/grpc/message.ts';
import { type GrpcMethod, methodsOf } from '../../client/grpc/proto.ts';
import type { GrpcSpec } from '../../client/grpc/spec.ts';
import { abandonedCodes, grpcCode, grpcStatuses } from '../../client/grpc/status.ts';
import type { HttpClientSpec, HttpStep } from '../../client/http.ts';
import type { DeclaredRequest } from '../../client/http-request.ts';
import { type JsonPath, parseJsonPath } from '../../client/json-path.ts';
import {
  type Field,
  invalidValue,
  memberOf,
  membersOf,
  oneOrMore,
  optional,
  placeOf,
  portOf,
  required,
  someTextOf,
  withPlace,
} from '../yaml/field.ts';
import { type Dialect, functionsOf, headersOf } from './http-client.ts';

/** The directory is that of the configuration. `connection.ts` reads the key `tls`. */
export function grpcClientOf(field: Field, directory: string): HttpClientSpec {
  const members = membersOf(field, ['proto', 'import-paths', 'port', 'tls', 'metadata', 'functions']);
  const pathsOf = (list: Field): readonly string[] => oneOrMore(list).map(each => resolve(directory, someTextOf(each)));
  const proto = required(members, field, 'proto');
  const grpc = { files: pathsOf(proto), importPaths: optional(members, 'import-paths', pathsOf) ?? [], directory };
  driver('@grpc/grpc-js', directory);
  if (withPlace(placeOf(proto), () => methodsOf(grpc)).length === 0) throw invalidValue(proto, 'defines no service');
  return {
    port: portOf(required(members, field, 'port')),
    grpc,
    headers: optional(members, 'metadata', headersOf) ?? {},
    functions: functionsOf(members, field, grpcDialect(grpc)),
  };
}

export function grpcDialect(spec: GrpcSpec): Dialect {
  const methods = methodsOf(spec);
  return {
    examples: { request: "{method: KV/Get, message: {key: '{key}'}}", status: 'OK' },
    notFound: grpcCode('NOT_FOUND'),
    impliedStatus: [grpcCode('OK')],
    requestOf: field => requestOf(field, methods),
    statusOf,
    check: (step, field) => checkPaths(step, field, present(methods.find(({ path }) => path === step.path))),
  };
}

function requestOf(field: Field, methods: readonly GrpcMethod[]): DeclaredRequest {
  const members = isJsonObject(field.value)
    ? membersOf(field, ['method', 'message', 'metadata'])
    : new Map([['method', field]]);
  const { path, request } = methodOf(required(members, field, 'method'), methods);
  const body = members.get('message')?.value ?? {};
  try {
    checkTemplate(request, body);
  } catch (error) {
    if (!(error instanceof MessageError)) throw error;
    throw invalidValue(memberOf(field, 'message', ...error.path), error.problem);
  }
  return { method: 'POST', path, body, ...withoutUndefined({ headers: optional(members, 'metadata', headersOf) }) };
}

/** `Get`, `KV/Get`, `KV.Get` or `store.KV/Get`. */
function methodOf(field: Field, methods: readonly GrpcMethod[]): GrpcMethod {
  const name = someTextOf(field);
  const dotted = (path: string): string => `/${path}`.replaceAll(/[/.]+/g, '.');
  const exact = methods.filter(({ path }) => dotted(path) === dotted(name));
  const found = exact.length > 0 ? exact : methods.filter(({ path }) => dotted(path).endsWith(dotted(name)));
  const [method] = found;
  if (!method) {
    const names = methods.map(({ path }) => path.replace(/^\/(.*\.)?/, ''));
    throw invalidValue(field, `the .proto files define no method ${name}`, suggestion(name, names));
  }
  if (found.length > 1) throw invalidValue(field, 'is ambiguous', found.map(({ path }) => path.slice(1)).join(' or '));
  if (method.requestStream) throw invalidValue(field, 'takes a stream of requests', 'use a client program');
  return method;
}

function statusOf(field: Field): number {
  const name = someTextOf(field);
  const plain = (text: string): string => text.replaceAll('_', '').toUpperCase();
  const code = grpcStatuses.findIndex((each, index) => [plain(each), String(index)].includes(plain(name)));
  if (code < 0) throw invalidValue(field, `${name} is not a gRPC status`, suggestion(name, grpcStatuses));
  if (abandonedCodes.has(code)) throw invalidValue(field, `the outcome after ${name} is unknown`, 'leave it unlisted');
  return code;
}

/** A misspelt path would look like a missing value. */
function checkPaths({ outcomes, keep = {} }: HttpStep, step: Field, { response, responseStream }: GrpcMethod): void {
  const sources = outcomes
    .filter(({ status }) => status.includes(grpcCode('OK')))
    .flatMap(({ json = {}, value = 'body' }) => [...Object.keys(json), value]);
  for (const source of [...sources, ...Object.values(keep)]) {
    const text = typeof source === 'string' ? source : 'base64' in source ? source.base64 : '';
    const problem = pathProblem(parseJsonPath(text) ?? [], response, responseStream);
    if (problem !== null) throw invalidValue(step, `${text} is not in ${response.name}`, problem);
  }
}

function pathProblem([part, ...rest]: JsonPath, type: Type | null, isList: boolean): string | null {
  if (part === undefined || (isList && part === 'length') || String(part).includes('{')) return null;
  if (typeof part !== 'string') return isList ? pathProblem(rest, type, false) : 'only repeated fields take an index';
  if (isList) return `write [0] or [*] before ${part}`;
  if (type === null) return `the field before ${part} is not a message`;
  const field = type.fieldsArray.find(({ name }) => name === part);
  if (!field) return suggestion(part, Object.keys(type.fields));
  return pathProblem(field.map ? rest.slice(1) : rest, messageTypeOf(field), field.repeated);
}
