/**
 * The calls and returns of the operations on one element, next to each other in memory. In the history of the whole set
 * they are far apart, and reading them there repeatedly would take most of the time.
 */

/**
 * The kinds of operations. The lowest bit is the value: whether an `add` or `remove` (a *write*) leaves the element
 * there, or whether a `contains` (a *look*) found it. The code of an event is the kind, plus 4 for a return.
 */
export const [removal, addition, absence, presence] = [0, 1, 2, 3] as const;

/**
 * The events of one element are the cells from `from` up to, but not including, `to`. Each event has four cells: its
 * rank, its code, the rank of the return (or `never`) if it is a call and of the call if it is a return, and the
 * position of the operation.
 */
export interface ElementEvents {
  readonly cells: Int32Array;
  readonly from: number;
  readonly to: number;
}

/** The offsets of the four cells. */
export const [rankCell, codeCell, partnerCell, positionCell] = [0, 1, 2, 3] as const;
/** The number of cells of an event. */
export const step = 4;

export function isReturn(code: number): boolean {
  return code > presence;
}

export function isWrite(code: number): boolean {
  return (code & 2) === 0;
}

/** Returns the rank of the call of the operation to which the event belongs. */
export function callOf({ cells }: ElementEvents, event: number): number {
  return cells[event + (isReturn(cells[event + codeCell]!) ? partnerCell : rankCell)]!;
}

/** Returns the rank of the return of the operation to which the event belongs, or `never`. */
export function returnOf({ cells }: ElementEvents, event: number): number {
  return cells[event + (isReturn(cells[event + codeCell]!) ? rankCell : partnerCell)]!;
}

/** Returns the events of some operations. `holds` must give the same answer for the call and the return of an operation. */
export function onlyThose(events: ElementEvents, holds: (event: number) => boolean): ElementEvents {
  const { cells, from, to } = events;
  const kept = new Int32Array(to - from);
  let length = 0;
  for (let event = from; event < to; event += step) {
    if (!holds(event)) continue;
    kept.set(cells.subarray(event, event + step), length);
    length += step;
  }
  return { cells: kept, from: 0, to: length };
}
