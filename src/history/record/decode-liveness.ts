/** Decodes the record of a `liveness` event. */
import { isJsonObject } from '../../base/json-object.ts';
import {
  attemptResults,
  type LivenessRecord,
  type ProbeAttempt,
  probeStatuses,
  quorumBases,
  type QuorumRecord,
  turnResults,
  visibilities,
} from '../liveness.ts';
import { Members } from './members.ts';

/** Throws `Malformed`. */
export function decodeLiveness(line: Members): LivenessRecord {
  const members = new Members(line.record('probe'), 'probe.');
  members.only(['status', 'readFunctions', 'visibility', 'serving', 'writes', 'checks', 'rejected', 'hung', 'quorum']);
  return {
    status: members.oneOf('status', probeStatuses),
    readFunctions: members.strings('readFunctions'),
    visibility: members.oneOf('visibility', visibilities),
    serving: members.strings('serving'),
    writes: decodeAttempts(members, 'writes'),
    checks: decodeAttempts(members, 'checks'),
    ...('rejected' in members.raw && { rejected: decodeAttempts(members, 'rejected') }),
    ...('hung' in members.raw && { hung: decodeAttempts(members, 'hung') }),
    ...('quorum' in members.raw && { quorum: decodeQuorum(new Members(members.record('quorum'), 'probe.quorum.')) }),
  };
}

function decodeQuorum(quorum: Members): QuorumRecord {
  quorum.only(['basis', 'turns', 'skipped']);
  const list = quorum.raw['turns'];
  if (!Array.isArray(list) || !list.every(isJsonObject)) return quorum.mustBe('turns', 'a list of objects');
  const turns = list.map((raw, position) => {
    const turn = new Members(raw, `probe.quorum.turns.${position}.`);
    turn.only(['paused', 'needed', 'result', 'attempts']);
    return {
      paused: turn.strings('paused'),
      needed: turn.strings('needed'),
      result: turn.oneOf('result', turnResults),
      attempts: decodeAttempts(turn, 'attempts'),
    };
  });
  return {
    basis: quorum.oneOf('basis', quorumBases),
    turns,
    ...('skipped' in quorum.raw && { skipped: quorum.string('skipped') }),
  };
}

function decodeAttempts(probe: Members, name: string): readonly ProbeAttempt[] {
  const list = probe.raw[name];
  if (!Array.isArray(list) || !list.every(isJsonObject)) return probe.mustBe(name, 'a list of objects');
  return list.map((raw, position) => {
    const members = new Members(raw, `probe.${name}.${position}.`);
    members.only(['node', 'result', 'count', 'elapsed', 'exchange', 'isOverQuota', 'servedBy']);
    return {
      node: members.string('node'),
      result: members.oneOf('result', attemptResults),
      count: members.whole('count'),
      elapsed: members.whole('elapsed'),
      exchange: members.string('exchange'),
      ...('isOverQuota' in raw && { isOverQuota: members.boolean('isOverQuota') }),
      ...('servedBy' in raw && { servedBy: members.string('servedBy') }),
    };
  });
}
