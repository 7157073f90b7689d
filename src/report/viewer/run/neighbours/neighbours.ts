/**
 * What else happened on the same key around the operations of the finding, in order, with a readable label for each.
 */
import { element, fill } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { anomalyPicture } from '../counterexample/anomaly-picture.ts';
import { barsOf } from '../counterexample/bars.ts';
import { shownCase } from '../finding/cases.ts';
import { showWrongAnswer } from '../finding/finding.ts';
import { bindOperations } from '../operations/point.ts';
import type { Context } from '../panel.ts';
import { idsAround } from './ids-around.ts';

export function neighbours(context: Context): HTMLElement | null {
  const { report, state } = context;
  if (!shownCase(context)?.operations.length) return null;
  const place = element('div', {});
  const section = frame(
    {
      id: 'neighbours',
      title: 'Operations around it',
      hint: 'What else was asked of the same key shortly before and after. Only the order of events is to scale.',
      state,
    },
    place,
  );
  const markSelected = bindOperations(context, section);
  const pictureNow = () => {
    const cited = new Map(shownCase(context)?.operations.map(one => [one.id, one]));
    const around = idsAround(report.operations, [...cited.keys()], shownCase(context)?.key ?? null);
    const { bars } = barsOf({ operations: around }, report.operations);
    const remarked = bars.map(bar => ({ ...bar, caption: cited.get(bar.id)?.remark ?? bar.caption }));
    return anomalyPicture(context, { bars: remarked, orders: [], anyStart: false, precedence: 'real-time' });
  };
  let picture = pictureNow();
  fill(place, picture.element);
  const draw = (): void => {
    picture.draw();
    const wrong = shownCase(context)?.operations.find(({ part }) => part === 'wrong');
    if (wrong) showWrongAnswer(place, `[data-operation="${wrong.id}"]`);
  };
  state.subscribe((_, changed) => {
    if (changed.has('case')) {
      picture = pictureNow();
      fill(place, picture.element);
    }
    if (changed.has('case') || changed.has('axis')) draw();
    markSelected();
  });
  new ResizeObserver(() => {
    draw();
    markSelected();
  }).observe(section);
  return section;
}
