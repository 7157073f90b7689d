/**
 * Explains the picture to somebody who sees one for the first time.
 */
import { element, svg } from '../../parts/dom.ts';

export function howToRead(hasOrders: boolean): HTMLElement {
  return element(
    'details',
    { class: 'how' },
    element('summary', {}, 'How to read this picture'),
    element('ol', {}, ...(hasOrders ? [...bars, ...orders] : bars).map(words => element('li', {}, words))),
    element(
      'ul',
      { class: 'legend flow plain-list' },
      item('succeeded', bar('bar ok')),
      item('failed, and did not happen', bar('bar fail')),
      item('outcome unknown', openBar()),
      ...(hasOrders
        ? [
            item('may take effect at other times, too', bar('bar ok weakened')),
            item('a step of the order', circle()),
            item('no valid position: its answer does not fit the state', cross()),
          ]
        : []),
      item('a fault', shade('shade')),
      item('a fault without an effect', shade('shade no-effect')),
    ),
  );
}

const bars: readonly string[] = [
  'Each bar is an operation. It begins when a client invoked it and ends when the client received the answer.',
  'The operation took effect at one moment in between, which cannot be observed. If one bar ends before another begins, the first operation certainly took effect first.',
];

const orders: readonly string[] = [
  'If the store behaves like a single copy of the data, a moment can be chosen in each bar so that every answer is right when the operations are read from left to right. The numbers are such a choice, and the band below shows the state after each step.',
  'Here no choice is right for all operations. The order shown is valid up to the bar with the cross, whose answer does not fit the state at that point.',
];

function item(words: string, drawing: SVGElement): HTMLElement {
  return element('li', {}, svg('svg', { width: 46, height: 22, 'aria-hidden': 'true' }, drawing), words);
}

function bar(kind: string): SVGElement {
  const shape = { x: 2, y: 3, width: 40, height: 16, rx: 4 };
  return svg('g', { class: kind }, svg('rect', { class: 'tint', ...shape }), svg('rect', { class: 'edge', ...shape }));
}

function openBar(): SVGElement {
  return svg(
    'g',
    { class: 'bar info' },
    svg('rect', { class: 'tint', x: 2, y: 3, width: 22, height: 16, rx: 4 }),
    svg('path', { class: 'edge', d: 'M24 3H6a4 4 0 0 0 -4 4v8a4 4 0 0 0 4 4H24' }),
    svg('line', { class: 'open info', x1: 24, x2: 46, y1: 11, y2: 11 }),
  );
}

function circle(): SVGElement {
  const number = svg('text', { x: 22, y: 15, 'text-anchor': 'middle' }, '1');
  return svg('g', { class: 'mark-step' }, svg('circle', { cx: 22, cy: 11, r: 9 }), number);
}

function cross(): SVGElement {
  const lines = svg('path', { d: 'M18 7l8 8M26 7l-8 8' });
  return svg('g', { class: 'mark-cross' }, svg('circle', { cx: 22, cy: 11, r: 9 }), lines);
}

function shade(kind: string): SVGElement {
  return svg('rect', { class: kind, x: 2, y: 2, width: 40, height: 18 });
}
