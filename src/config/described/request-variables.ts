/**
 * What the requests of an HTTP client take from the environment. Each variable becomes a placeholder, `{env.NAME}`, and its value
 * stands beside the requests. So it is encoded only when a request is sent, and nothing in it is taken for a placeholder.
 *
 * Headers have variables as a compose file has. In a path or a body only those in braces count, because query languages have
 * dollar signs of their own.
 */
import { mapValues } from '../../base/json-object.ts';
import type { HttpClientSpec, HttpStep } from '../../client/http.ts';
import { asItIs, type Encode, encodingOfBody, inForm, withStrings } from '../../client/http-request.ts';
import type { UserEnvironment } from '../environment/user-environment.ts';
import { anyOf, interpolate, VariableError } from '../environment/variables.ts';
import { type Field, invalidValue } from '../yaml/field.ts';

/** A variable that is not set is an error. */
export function withVariables(http: HttpClientSpec, field: Field, environment: UserEnvironment): HttpClientSpec {
  const variables: Record<string, string> = {};
  const placeholderFor = (name: string, value: string): string => {
    variables[`env.${name}`] = value;
    return `{env.${name}}`;
  };
  const inHeader = (text: string): string => {
    const lookup = (name: string) => {
      const value = environment.lookup(name);
      return value && placeholderFor(name, value);
    };
    return interpolate(text, lookup, { required: true });
  };
  const inOther = (text: string): string => inHeader(text.replaceAll(/\$(?!\$?\{)/g, '$$$$'));

  /** A module has put the secret itself into the text. Where that is not encoded as we would, it stays as it is. */
  const changed = (text: string, change: (text: string) => string, encode: Encode): string => {
    const secrets = environment.secrets.filter(({ value }) => /\W/.test(value));
    const encodings = encode === encodeURIComponent ? [encode, inForm] : [encode];
    const encoded = new Map(secrets.flatMap(secret => encodings.map(each => [each(secret.value), secret])));
    const pieces = text.split(anyOf([...encoded.keys(), ...secrets.map(({ value }) => value)]));
    const changedPiece = (piece: string, index: number): string => {
      const secret = encoded.get(piece);
      return secret ? placeholderFor(secret.name, secret.value) : index % 2 === 0 ? change(piece) : piece;
    };
    return pieces.map(changedPiece).join('');
  };
  const inHeaders = (headers: HttpClientSpec['headers']) => mapValues(headers, text => changed(text, inHeader, asItIs));
  const inStep = (step: HttpStep): HttpStep => {
    const { path, headers, body } = step;
    const encode = encodingOfBody(body, { ...http.headers, ...headers });
    return {
      ...step,
      path: changed(path, inOther, encodeURIComponent),
      ...(headers && { headers: inHeaders(headers) }),
      ...(body !== undefined && { body: withStrings(body, text => changed(text, inOther, encode)) }),
    };
  };

  try {
    const [headers, functions] = [inHeaders(http.headers), mapValues(http.functions, steps => steps.map(inStep))];
    return { ...http, headers, functions, ...(Object.keys(variables).length > 0 && { variables }) };
  } catch (error) {
    if (error instanceof VariableError) throw invalidValue(field, error.message, error.hint);
    throw error;
  }
}
