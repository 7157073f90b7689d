/**
 * Moves the frame in the timeline. Dragging its inside moves it, dragging an edge changes its length, and dragging
 * anywhere else draws a new frame. The arrow keys move it; with Shift they move its end.
 */
import { bindZoom, type Gestures, hoverAt, leastDrag, pointOf, type TimePoint } from '../chart/gestures.ts';
import { setHoverTime } from '../chart/hover.ts';
import { centredOn, isZoomed, showSpan } from '../chart/show-span.ts';
import type { Span, State } from '../state.ts';

interface Brush extends Pick<Gestures, 'canvas' | 'state' | 'scale'> {
  /** Returns whether the click had a meaning of its own; otherwise it moves the frame. */
  readonly onClick: (point: TimePoint) => boolean;
  /** Whether `onClick` would have a meaning at this point. */
  readonly isButton: (point: TimePoint) => boolean;
}

type Grip = 'from' | 'to' | 'inside' | 'outside';

export function bindBrush(brush: Brush): void {
  const { canvas, state } = brush;
  bindZoom(brush);
  bindDrag(brush);
  canvas.addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const next = spanAfterKey(state, event);
    if (next === null) return;
    event.preventDefault();
    showSpan(state, next);
  });
}

interface Held {
  readonly grip: Grip;
  readonly at: TimePoint;
  /** The frame when it was taken hold of. */
  readonly frame: Span;
}

function bindDrag(brush: Brush): void {
  const { canvas, state, scale, onClick } = brush;
  let held: Held | null = null;
  let isDragging = false;
  const end = (): void => {
    [held, isDragging] = [null, false];
  };
  canvas.addEventListener('pointerdown', event => {
    end();
    if (event.button !== 0 || !event.isPrimary) return;
    const at = pointOf(canvas, scale(), event);
    const { from, to } = state.view;
    held = { grip: gripOf(brush, at), at, frame: { from, to } };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', event => {
    const at = hoverAt(canvas, scale(), event);
    if (!held) {
      canvas.style.cursor = cursorOf(brush, at);
      return;
    }
    if (!isDragging && Math.abs(at.x - held.at.x) < leastDrag) return;
    isDragging = true;
    showSpan(state, dragged(held, at, state.whole));
  });
  canvas.addEventListener('pointerup', event => {
    const [was, dragging] = [held, isDragging];
    end();
    if (!was || dragging) return;
    const at = pointOf(canvas, scale(), event);
    if (!onClick(at) && was.grip === 'outside' && isZoomed(state)) showSpan(state, centredOn(at.time, was.frame));
  });
  canvas.addEventListener('pointercancel', end);
  canvas.addEventListener('pointerleave', () => setHoverTime(null));
}

/**
 * An edge can be grabbed a few pixels beside it. As long as nothing was chosen, dragging inside the frame chooses something.
 */
function gripOf({ state, scale }: Brush, { x }: TimePoint): Grip {
  const [left, right] = [scale().x(state.view.from), scale().x(state.view.to)];
  const inward = Math.min(4, (right - left) / 4);
  if (x >= left - 8 && x <= left + inward) return 'from';
  if (x >= right - inward && x <= right + 8) return 'to';
  return x > left && x < right && isZoomed(state) ? 'inside' : 'outside';
}

const cursors = { from: 'ew-resize', to: 'ew-resize', inside: 'grab', outside: 'crosshair' } as const;

function cursorOf(brush: Brush, at: TimePoint): string {
  const grip = gripOf(brush, at);
  return grip !== 'from' && grip !== 'to' && brush.isButton(at) ? 'pointer' : cursors[grip];
}

/** An edge stops at the end of the run. A frame that is moved keeps its length, which `showSpan` takes care of. */
function dragged({ grip, at, frame }: Held, { time }: TimePoint, whole: Span): Span {
  const by = time - at.time;
  if (grip === 'inside') return { from: frame.from + by, to: frame.to + by };
  const ends = {
    outside: [at.time, time],
    from: [frame.to, frame.from + by],
    to: [frame.from, frame.to + by],
  } as const;
  const [fixed, moved] = ends[grip];
  return { from: Math.max(whole.from, Math.min(fixed, moved)), to: Math.min(whole.to, Math.max(fixed, moved)) };
}

/** Null for keys that have no meaning here. */
function spanAfterKey({ view: { from, to }, whole }: State, { key, shiftKey }: KeyboardEvent): Span | null {
  const step = (to - from) / 10;
  const by = { ArrowLeft: -step, ArrowDown: -step, ArrowRight: step, ArrowUp: step }[key];
  if (by !== undefined) return { from: shiftKey ? from : from + by, to: to + by };
  if (key === 'Home') return { from: whole.from, to: whole.from + to - from };
  return key === 'End' ? { from: whole.to - to + from, to: whole.to } : null;
}
