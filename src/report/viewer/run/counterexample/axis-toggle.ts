/**
 * Switches the picture between showing only the order of events and the scale of time.
 */
import { button, element } from '../../parts/dom.ts';
import type { State } from '../state.ts';

interface AxisToggle {
  readonly element: HTMLElement;
  update(): void;
}

export function axisToggle(state: State): AxisToggle {
  const choices = [
    { axis: 'order', label: 'order only' },
    { axis: 'time', label: 'to scale' },
  ] as const;
  const buttons = choices.map(({ axis, label }) => button(label, () => state.set({ axis })));
  const update = (): void => {
    buttons.forEach((one, at) => one.setAttribute('aria-pressed', String(choices[at]?.axis === state.view.axis)));
  };
  update();
  return {
    element: element('div', { class: 'axes', role: 'group', 'aria-label': 'horizontal axis' }, ...buttons),
    update,
  };
}
