/**
 * What else happened on the same key around the operations of the finding, in order, with a readable label for each.
 */

import { element } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { remembered } from '../../parts/remembered.ts';
import { showPicture } from '../counterexample/anomaly-picture.ts';
import { type Bar, barsOf } from '../counterexample/bars.ts';
import { shownCase } from '../finding/cases.ts';
import { showWrongAnswer } from '../finding/finding.ts';
import { bindOperations } from '../operations/point.ts';
import type { Context } from '../panel.ts';
import { idsAround } from './ids-around.ts';

export function neighbours(context: Context): HTMLElement | null {
  const { state } = context;
  if (!shownCase(context)?.operations.length) return null;
  const place = element('div', { class: 'picture' });
  const section = frame(
    {
      id: 'neighbours',
      title: 'Nearby operations',
      hint: 'Other operations on the same key shortly before and after. Only the order of events is to scale.',
      state,
    },
    place,
  );
  bindOperations(context, section);
  const barsNow = remembered(
    () => barsAround(context),
    () => [state.view.case],
  );
  const draw = (): void => {
    showPicture(context, place, barsNow());
    showWrongAnswer(place, `[data-operation="${openingId(context)}"]`);
  };
  state.watch(['case', 'axis'], draw);
  new ResizeObserver(draw).observe(section);
  return section;
}

/** Where a wide picture opens. Not on a final read: around it are only other final reads, and the harm was done earlier. */
function openingId(context: Context): number | undefined {
  const { data, operations } = context.report;
  const end = data.phases.find(({ name }) => name === 'final-reads')?.time ?? Infinity;
  const cited = shownCase(context)?.operations ?? [];
  const wrong = cited.find(({ id, part }) => part === 'wrong' && operations.callTime[id]! < end);
  return (wrong ?? cited.find(({ part }) => part === 'lost') ?? cited[0])?.id;
}

function barsAround(context: Context): readonly Bar[] {
  const { operations } = context.report;
  const shown = shownCase(context);
  const remarks = new Map(shown?.operations.map(({ id, remark }) => [id, remark]));
  const { bars } = barsOf({ operations: idsAround(operations, [...remarks.keys()], shown?.key ?? null) }, operations);
  return bars.map(bar => ({ ...bar, caption: remarks.get(bar.id) ?? bar.caption }));
}
