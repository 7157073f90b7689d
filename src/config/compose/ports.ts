/**
 * The ports on which a service listens, from `ports` and `expose`. Where they are published does not matter, because clients connect to
 * the container.
 */
import { isJsonObject } from '../../base/json-object.ts';
import {
  elementsIfAny,
  type Field,
  invalidValue,
  type Members,
  membersOf,
  optional,
  portOf,
  portRange,
  required,
  textOf,
} from '../yaml/field.ts';

const maxPorts = 100;

/** The TCP ports of the container, without duplicates. */
export function portsOf(members: Members): readonly number[] {
  return [...new Set(['ports', 'expose'].flatMap(key => elementsIfAny(members.get(key))).flatMap(tcpPortsIn))];
}

function tcpPortsIn(field: Field): readonly number[] {
  if (isJsonObject(field.value)) {
    const members = membersOf(field, ['target', 'published', 'protocol', 'mode', 'host_ip', 'name', 'app_protocol']);
    const target = required(members, field, 'target');
    return optional(members, 'protocol', textOf) === 'udp' ? [] : [portOf(target)];
  }
  const text = textOf(field);
  const match = /^(?:.*:)?(\d+)(?:-(\d+))?(?:\/(tcp|udp))?$/.exec(text);
  const [low, high] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
  if (!match || low < portRange.low || high > portRange.high || high < low || high - low >= maxPorts) {
    throw invalidValue(
      field,
      `${JSON.stringify(field.value)} is not a port`,
      '8080, "8080:80", "127.0.0.1:8080:80/tcp"',
    );
  }
  return match[3] === 'udp' ? [] : Array.from({ length: high - low + 1 }, (_, index) => low + index);
}
