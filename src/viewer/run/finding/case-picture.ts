/**
 * The picture of one case: which operations, faults and remarks belong to it.
 */
import { present } from '../../../base/assert.ts';
import { cut } from '../../../base/text.ts';
import type { CitedOperation } from '../../../diagnosis/finding.ts';
import type { ReportData, ReportFault } from '../../../report/data.ts';
import { type Bar, barsOf } from '../counterexample/bars.ts';
import type { Context } from '../panel.ts';
import type { ListedCase } from './cases.ts';
import { findingPicture, nameWidthFor } from './picture.ts';
import { findingScene } from './scene.ts';
import { waterfall } from './waterfall.ts';

/** The likeliest causes; more would hide the operations. */
const mostFaults = 2;
const longestWords = 24;
/** Below these, the rows of the nodes cannot be read. */
const [leastRoom, leastScale] = [560, 0.85];

/** `leads, term 3`; "" for a node that did not believe that it led. */
function roleAt(roles: ReportData['roles'], node: string, index: number): string {
  const role = roles.findLast(one => one.node === node && one.index < index);
  if (!role?.leads) return '';
  return role.term === null ? 'leads' : `leader, term ${role.term}`;
}

/** Of a long list only the remark matters: `lacks 7`. In a transaction, more may follow the list. */
function wordsOf({ words }: Bar, { remark }: CitedOperation): string {
  return remark !== null && /^\S+ → \[/.test(words) ? words.slice(0, words.indexOf(' → [')) : cut(words, longestWords);
}

/** The likeliest cause, which the sentences name, and others that were active during one of the operations. */
function causesOf(bars: readonly Bar[], [first, ...others]: readonly ReportFault[]): readonly ReportFault[] {
  const active = others.filter(fault =>
    bars.some(({ begin, end }) => begin.index < (fault.end ?? Infinity) && (end ?? begin).index > fault.begin),
  );
  return first ? [first, ...active].slice(0, mostFaults) : [];
}

/** Null when the case cites no operation. */
export function casePicture(
  { report }: Context,
  { operations, faults }: ListedCase,
  room: number,
): SVGSVGElement | null {
  const { data } = report;
  const cited = new Map(operations.map(operation => [operation.id, operation]));
  const { bars } = barsOf({ operations: [...cited.keys()] }, report.operations);
  if (bars.length === 0) return null;
  const last = Math.max(...bars.map(({ begin }) => begin.index));
  const heal = data.phases.find(({ name }) => name === 'heal');
  const causes = causesOf(
    bars,
    faults.flatMap(id => data.faults.find(fault => fault.id === id) ?? []),
  );
  const scene = findingScene({
    bars: bars.map(bar => {
      const part = present(cited.get(bar.id));
      // The whole name, by which its row is found.
      const node = report.operations.nodes[report.operations.node[bar.id] as number] ?? '';
      return { ...bar, ...part, node, words: wordsOf(bar, part) };
    }),
    faults: causes,
    nodes: data.header.nodes,
    heal: heal?.index ?? null,
    room: room - nameWidthFor(data.header.nodes),
  });
  if (room < Math.max(leastRoom, leastScale * (scene.width + nameWidthFor(data.header.nodes))))
    return waterfall(scene, room);
  const moment = Math.min(...causes.map(({ end }) => end ?? last), last);
  return findingPicture(scene, {
    hasTimes: data.hasTimes,
    healTime: heal?.time ?? 0,
    roleOf: node => roleAt(data.roles, node, moment),
  });
}
