/**
 * Turns a conflict into a minimal history and sentences.
 *
 * A read that is not cited is left out. A change that is not cited stays as one that may or may not have happened, since leaving it
 * out would take a possible explanation away. So the cited steps prove the anomaly whatever the other changes did.
 */
import { showValue } from '../../base/text.ts';
import type { AnomalyDetails } from '../anomalies/anomalies.ts';
import { acknowledged, atNode, onKey, showRequest } from '../anomalies/words.ts';
import type { Cell, Step, ValueId } from './cell.ts';
import type { Gap, Rules } from './gaps.ts';
import { solve } from './solve.ts';
import type { Vertex, Views } from './views.ts';

/** How many steps one explanation may check. */
const effort = 200_000;
const mostCited = 12;

export function explainConflict(
  cell: Cell,
  gap: Gap,
  { views, rules }: { readonly views: Views; readonly rules: Rules },
): AnomalyDetails {
  const wrong = gap.at.step;
  const core = coreOf(gap, views);
  const minimal = minimise(cell, gap, { core, rules });
  const steps = (minimal ?? core.map(({ step }) => step)).filter(step => step !== wrong);
  const context = [...new Set(steps)].toSorted((one, other) => one.operation.call - other.operation.call);
  const sentences = [
    ...context.map(
      (step, at) =>
        `${at === 0 ? '' : context[at - 1]!.operation.return < step.operation.call ? 'Then ' : 'Meanwhile '}${stepWords(cell, step)}.`,
    ),
    `${context.length > 0 ? 'But ' : ''}${stepWords(cell, wrong)}.`,
    ruleWords(gap, rules),
    ...(minimal ? [] : ['Further operations are needed to show this, and are omitted.']),
  ];
  return { explanation: sentences.join(' '), ...citing(cell, { context, wrong: [wrong] }) };
}

/** Cites two final reads that differ, and the last change that each side agrees with. */
export function explainDifference(cell: Cell, finals: readonly [Step, Step]): AnomalyDetails {
  const changes = cell.steps.filter(({ kind, operation }) => kind !== 'read' && operation.outcome !== 'fail');
  const origins = finals.map(({ values }, side) =>
    changes.findLast(({ kind, values: [written] }) =>
      kind === 'remove'
        ? values.length === 0
        : values.includes(written!) && !finals[1 - side]!.values.includes(written!),
    ),
  );
  const context = changes.filter(step => origins.includes(step));
  const sentences = [
    ...context.map(step => stepWords(cell, step)),
    finals.map(step => stepWords(cell, step)).join(', but '),
  ];
  return { explanation: `${sentences.join('. ')}.`, ...citing(cell, { context, wrong: finals }) };
}

export function showId(id: ValueId): string {
  return showValue(typeof id === 'number' ? id : JSON.parse(id));
}

/** The read, the write in question, and the changes that compete with it. */
function coreOf(gap: Gap, views: Views): readonly Vertex[] {
  const { at } = gap;
  if (gap.kind === 'impossible') return [at];
  if (gap.kind === 'absent') return [gap.head, at];
  const { heads } = views.of(at);
  if (gap.kind === 'overruled')
    return [gap.head, ...heads.filter(head => isShownBy(head.step, at.step)).slice(0, 1), at];
  const write = views.vertices.findLast(
    ({ step, call }) => step.kind === 'write' && step.values[0] === gap.value && call < at.return,
  );
  if (!write) return [at];
  const newer = views.vertices.find(
    each => each.step.kind !== 'read' && views.hasSeen(at, each) && views.hasSeen(each, write),
  );
  const rival = newer ?? heads.find(({ step }) => step.kind === 'remove');
  return rival ? [write, rival, at] : [write, at];
}

export function isShownBy(change: Step, { values }: Step): boolean {
  return change.kind === 'remove' ? values.length === 0 : values.includes(change.values[0]!);
}

/** Null if no short proof was found. */
function minimise(
  { steps }: Cell,
  gap: Gap,
  { core, rules }: { readonly core: readonly Vertex[]; readonly rules: Rules },
): readonly Step[] | null {
  const fixed = core.map(({ step }) => step);
  let attemptsLeft = Math.floor(effort / steps.length);
  const fails = (others: readonly Step[]): boolean => {
    if (attemptsLeft-- <= 0) return false;
    const cited = new Set([...fixed, ...others]);
    const weakened = steps.flatMap(step =>
      cited.has(step) ? step : step.kind === 'read' ? [] : { ...step, isCertain: false },
    );
    const { conflicts } = solve(weakened, rules, { steps: 1000 });
    return conflicts.some(
      ({ at, kind }) => gap.kind === 'impossible' || (at.step === gap.at.step && kind === gap.kind),
    );
  };
  const readers = core.flatMap(({ targets }) => targets.map(({ step }) => step));
  let kept = [...new Set(fails(readers) ? readers : steps)].filter(step => !fixed.includes(step));
  for (let size = kept.length; size > 0 && attemptsLeft > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = kept.length; end > 0; end -= size) {
      const fewer = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (fails(fewer)) kept = fewer;
    }
  }
  return fixed.length + kept.length > mostCited ? null : [...fixed, ...kept];
}

function stepWords({ key, element }: Cell, { operation, kind, values, isFinal, isImplied }: Step): string {
  if (isImplied)
    return `${atNode(operation)} responded to ${showRequest(operation)} with false, as if it were in effect already`;
  if (kind !== 'read') {
    if (operation.outcome !== 'ok') return `${showRequest(operation)} on ${atNode(operation)} may have taken effect`;
    return `${acknowledged(operation)}${kind === 'remove' && values.length > 0 ? `, and found ${showValue(element)}` : ''}`;
  }
  const shown =
    element === undefined
      ? `returned ${showValue(operation.output ?? null)}`
      : `${values.length > 0 ? 'had' : 'lacked'} ${showValue(element)}`;
  return `${atNode(operation)} ${shown}${onKey(key)}${isFinal ? ' in its final read' : ''}`;
}

function ruleWords(gap: Gap, { resolution }: Rules): string {
  if (gap.kind === 'impossible') return 'No order in which the changes may have reached the replicas explains that.';
  if (gap.kind === 'shown')
    return `The value ${showId(gap.value)} had been seen and then removed or replaced, and no other write can have brought it back.`;
  const head = `#${gap.head.step.operation.id}`;
  if (gap.kind === 'absent') return `No remove can have undone ${head}.`;
  if (resolution === 'siblings')
    return `No change that could replace ${head} can have seen it, so its value must remain as a sibling.`;
  return `No ${resolution === 'add-wins' ? 'remove' : 'write'} can have seen ${head}, so under ${resolution} it must stay in effect.`;
}

function citing(
  { key, element }: Cell,
  { context, wrong }: Readonly<Record<'context' | 'wrong', readonly Step[]>>,
): Omit<AnomalyDetails, 'explanation'> {
  const steps = new Map([...context, ...wrong].map(step => [step.operation.id, step]));
  const marks = Array.from(steps, ([id, step]) => ({
    id,
    isWrong: wrong.includes(step),
    remark:
      step.kind === 'read' && element !== undefined
        ? `${step.values.length > 0 ? 'has' : 'lacks'} ${showValue(element, 24)}`
        : null,
  }));
  return { key, operations: [...steps.keys()], marks };
}
