/**
 * The first screen: the gravest finding in words and as a picture, what else was found, what was tested, and what to do next.
 */
import type { Claim } from '../../../../diagnosis/finding.ts';
import { isNew } from '../../../../verdict/quarantine.ts';
import { labelOf } from '../../../../verdict/verdict.ts';
import { showForeign } from '../../../format.ts';
import { problems } from '../../../problems.ts';
import { verdicts } from '../../../verdicts.ts';
import { command } from '../../parts/copy.ts';
import { element, fill } from '../../parts/dom.ts';
import { pageButtons } from '../../parts/page-buttons.ts';
import { type Definition, definitions } from '../../parts/pairs.ts';
import { sentence } from '../counterexample/sentence.ts';
import { bindOperations } from '../operations/point.ts';
import type { Context } from '../panel.ts';
import { casePicture } from './case-picture.ts';
import { type ListedCase, shownCase } from './cases.ts';
import { chips } from './chips.ts';
import { imageButtons } from './image-buttons.ts';
import { incidentLine } from './incident.ts';
import { otherCases } from './others.ts';
import { runFacts } from './run-facts.ts';

export function finding(context: Context): HTMLElement {
  const { report, state } = context;
  const { data } = report;
  const verdict = labelOf(data.verdict);
  const place = element('div', { class: 'case' });
  const header = element(
    'header',
    { id: 'verdict', class: `banner ${verdicts[verdict].tone}` },
    element('p', { class: 'word' }, verdict.toUpperCase()),
    place,
    ...problems(data).flatMap(complaint),
    chips(data),
    ...runFacts(data).map(text => element('p', { class: 'facts' }, showForeign(text, 1000))),
    element(
      'p',
      { class: 'actions' },
      ...command(data.reproduce),
      ...imageButtons(context, place),
      ...pageButtons(data.markdown),
      data.files?.audit && element('a', { href: data.files.audit, class: 'screen-only' }, 'audit page'),
    ),
  );
  bindOperations(context, header);
  let width = 0;
  const show = (): void => {
    width = place.clientWidth;
    const hadFocus = place.querySelector('.others :focus') !== null;
    fill(place, ...contentOf(context, width));
    fitPicture(place);
    showWrongAnswer(place, '.finding-picture .wrong');
    const current = place.querySelector<HTMLElement>('.others [aria-current="true"]');
    current?.closest('details')?.setAttribute('open', '');
    if (hadFocus) current?.focus();
  };
  state.watch(['case'], show);
  new ResizeObserver(() => {
    if (place.clientWidth !== width) show();
  }).observe(header);
  return header;
}

/** The lines after the first are those of a log or a stack trace, and stay lines. */
function complaint(text: string): readonly HTMLElement[] {
  const [first, ...lines] = text.split('\n').map(line => showForeign(line, 1000));
  const block = lines.length === 0 ? [] : [element('pre', { class: 'log-lines' }, lines.join('\n'))];
  return [element('p', { class: 'complaint' }, first ?? ''), ...block];
}

/** Smaller text cannot be read. */
const leastScale = 0.6;

/** On a narrow screen the picture shrinks, so that the operations that prove the violation are seen together. */
function fitPicture(place: HTMLElement): void {
  const picture = place.querySelector('.finding-picture');
  const [width, height] = ['width', 'height'].map(name => Number(picture?.getAttribute(name)));
  if (!picture || !width || !height || width <= place.clientWidth) return;
  const scale = Math.max(leastScale, place.clientWidth / width);
  picture.setAttribute('width', String(Math.floor(width * scale)));
  picture.setAttribute('height', String(Math.floor(height * scale)));
}

/** A picture that is wider than the window is scrolled to what went wrong. */
export function showWrongAnswer(place: HTMLElement, selector: string): void {
  const [frame, wrong] = [place.querySelector('.scroll'), place.querySelector(selector)];
  if (frame && wrong) frame.scrollLeft += wrong.getBoundingClientRect().right + 8 - frame.getBoundingClientRect().right;
}

/** Without a width there is no picture yet. */
function contentOf(context: Context, width: number): readonly (HTMLElement | null)[] {
  const { report } = context;
  const shown = shownCase(context);
  const title = shown && `${isNew(shown.finding) ? '' : 'Known: '}${shown.finding.title}`;
  const heading = element('h1', {}, showForeign(title ?? report.data.verdict.title, 300));
  if (!shown) return [heading, incidentLine(context)];
  const picture = width === 0 ? null : casePicture(context, shown, width);
  return [
    heading,
    sentence(shown.sentences.join('\n'), report.operations.length),
    claims(shown),
    picture && scrolling(picture),
    incidentLine(context),
    otherCases(context),
  ];
}

/** The names of the nodes stay in place while the rest scrolls. */
function scrolling(picture: SVGSVGElement): HTMLElement {
  const frame = element('div', { class: 'scroll' }, picture);
  frame.addEventListener('scroll', () => {
    const scale = picture.width.baseVal.value / picture.viewBox.baseVal.width;
    frame.style.setProperty('--scrolled', `${frame.scrollLeft / scale}px`);
  });
  return frame;
}

function claims({ expected, actual }: ListedCase): HTMLElement | null {
  if (!expected || !actual) return null;
  const row = (name: string, { value, source }: Claim): Definition => [
    name,
    element('strong', {}, showForeign(value, 200)),
    source === null ? null : ` (${showForeign(source, 200)})`,
  ];
  return definitions('claims', [row('expected', expected), row('got', actual)]);
}
