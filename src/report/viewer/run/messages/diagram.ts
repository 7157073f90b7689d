/**
 * The message diagram: a vertical lifeline for each node, service and client, with time running down to scale, and an
 * arrow for each message. Faults are bands behind it, and the selected operation is a bar on the lifeline of its
 * client.
 */
import type { ReportFault } from '../../../data.ts';
import { showForeign } from '../../../format.ts';
import { svg } from '../../parts/dom.ts';
import { nodeColour } from '../chart/node-look.ts';
import { timeTicks } from '../chart/time-scale.ts';
import type { Span } from '../state.ts';
import { type Arrow, arrowElements } from './arrows.ts';
import type { Lifelines } from './lifelines.ts';

interface Diagram extends Span {
  readonly width: number;
  readonly hasTimes: boolean;
  readonly lifelines: Lifelines;
  readonly flights: readonly Flight[];
  readonly faults: readonly ReportFault[];
  readonly operation: OperationMark | null;
}

/** A message whose place in the drawing is not known yet. */
export interface Flight extends Pick<Arrow, 'id' | 'fate' | 'label' | 'sentence' | 'isCited'> {
  /** Numbers of lifelines. */
  readonly from: number;
  readonly to: number;
  readonly sent: number;
  readonly arrived: number;
}

export interface OperationMark {
  readonly call: number;
  readonly end: number;
  readonly words: string;
  /** Number of the client's lifeline; null when the client is not known. */
  readonly line: number | null;
}

const axis = 76;
/** Average width of a character, in pixels. */
const characterWidth = 6.6;
/** Height of the names above and below the diagram. */
const head = 30;

interface Place {
  readonly x: (line: number) => number;
  readonly y: (time: number) => number;
  readonly bottom: number;
}

export function drawDiagram(diagram: Diagram): SVGSVGElement {
  const { from, to, width, lifelines, flights } = diagram;
  const bottom = Math.min(Math.max(190, flights.length * 14 + 60), 1500);
  const faults = diagram.faults.filter(({ beginTime, endTime }) => beginTime <= to && (endTime ?? to) >= from);
  // The names of the faults are to the right of the last lifeline.
  const right = Math.max(40, ...faults.map(fault => faultName(fault).length * characterWidth + 26));
  const apart = (width - axis - right - 30) / Math.max(1, lifelines.lines.length - 1);
  const place: Place = {
    x: line => axis + 30 + line * apart,
    y: time => ((time - from) / (to - from)) * bottom,
    bottom,
  };
  return svg(
    'svg',
    { width, height: bottom + 2 * head, role: 'group', 'aria-label': `${flights.length} messages`, class: 'diagram' },
    ...names(diagram, place, apart),
    svg(
      'svg',
      { x: 0, y: head, width, height: bottom, class: 'field' },
      ...faultBands({ ...diagram, faults }, place),
      ...timeMarks(diagram, place),
      ...lifelines.lines.map((line, at) =>
        svg('line', { class: `lifeline ${line.kind}`, x1: place.x(at), x2: place.x(at), y1: 0, y2: bottom }),
      ),
      ...operationMark(diagram, place),
      ...arrowElements(flights.map(flight => arrowOf(flight, place))),
    ),
  );
}

function arrowOf({ from, to, sent, arrived, ...flight }: Flight, { x, y }: Place): Arrow {
  const y1 = y(sent);
  const y2 = flight.fate === 'arrived' ? y(arrived) : y1;
  return { ...flight, x1: x(from), y1, x2: x(to), y2, apart: Math.abs(to - from) };
}

/** Above and below the diagram, because it may be higher than the window. */
function names({ lifelines }: Diagram, { x, bottom }: Place, apart: number): readonly SVGElement[] {
  const longest = Math.max(2, Math.floor((apart - 8) / 7.2));
  return lifelines.lines.flatMap(({ name, kind, node }, at) => {
    const short = name.length > longest ? `${name.slice(0, longest - 1)}…` : name;
    return [head - 11, bottom + head + 19].map(y => {
      const text = svg('text', { class: `name ${kind}`, x: x(at), y }, svg('title', {}, name), short);
      if (node >= 0) text.style.fill = `var(--${nodeColour(node)})`;
      return text;
    });
  });
}

function timeMarks(diagram: Diagram, { y, bottom }: Place): readonly SVGElement[] {
  const { hasTimes, width } = diagram;
  return timeTicks(diagram, { wanted: Math.max(2, bottom / 70), hasTimes }).flatMap(({ time, label }) => [
    svg('line', { class: 'grid', x1: axis - 6, x2: width, y1: y(time), y2: y(time) }),
    svg('text', { class: 'time', x: axis - 12, y: Math.min(Math.max(y(time) + 4, 11), bottom - 2) }, label),
  ]);
}

function faultName({ kind, tookEffect }: ReportFault): string {
  return `${showForeign(kind, 30)}${tookEffect === false ? ' (no effect)' : ''}`;
}

function faultBands({ from, to, width, faults }: Diagram, { y }: Place): readonly SVGElement[] {
  let free = -Infinity;
  return faults.flatMap(fault => {
    const { beginTime, endTime, tookEffect, description } = fault;
    const top = Math.max(0, y(Math.max(beginTime, from)));
    const end = y(Math.min(endTime ?? to, to));
    const line = Math.max(top + 14, free);
    free = line + 15;
    const box = { x: axis, y: top, width: width - axis, height: Math.max(2, end - top) };
    const kind = tookEffect === false ? 'fault no-effect' : 'fault';
    return [
      svg('rect', { ...box, class: kind }, svg('title', {}, showForeign(description, 200))),
      svg('line', { class: 'fault-edge', x1: axis, x2: width, y1: top, y2: top }),
      svg('text', { class: 'fault-name', x: width - 6, y: line }, faultName(fault)),
    ];
  });
}

function operationMark({ operation, to, width }: Diagram, { x, y }: Place): readonly SVGElement[] {
  if (operation === null) return [];
  const top = y(operation.call);
  const height = Math.max(3, y(Math.min(operation.end, to)) - top);
  const line = operation.line === null ? axis : x(operation.line);
  const label =
    operation.line === null ? { x: line + 9, 'text-anchor': 'start' } : { x: line - 9, 'text-anchor': 'end' };
  return [
    svg('line', { class: 'operation-edge', x1: axis, x2: width, y1: top, y2: top }),
    svg('rect', { class: 'operation', x: line - 4, y: top, width: 8, height, rx: 3 }),
    svg('text', { class: 'operation-name', y: top + 13, ...label }, operation.words),
  ];
}
