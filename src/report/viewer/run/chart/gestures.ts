/**
 * Pointer gestures on charts with a time axis. Dragging sideways zooms in on a range, a double click resets the view,
 * the wheel with Ctrl zooms around the pointer, and a sideways wheel scrolls in time. The plain wheel scrolls the page.
 */
import type { Point } from '../../parts/canvas.ts';
import type { State } from '../state.ts';
import { setHoverTime } from './hover.ts';
import { pan, resetSpan, showSpan, zoom } from './show-span.ts';
import { gutter, isOnAxis, margin, type TimeScale } from './time-scale.ts';

/** `x` and `y` are CSS pixels from the corner of the canvas. */
export interface TimePoint extends Point {
  readonly time: number;
}

export interface Gestures {
  readonly canvas: HTMLCanvasElement;
  readonly state: State;
  readonly scale: () => TimeScale;
  /** Null when the pointer leaves. */
  readonly onPoint: (point: TimePoint | null) => void;
  readonly onClick: (point: TimePoint) => void;
  /** The range that is being selected; null when the selection ends. */
  readonly onSelection: (selection: Selection | null) => void;
}

/** In CSS pixels. */
export interface Selection {
  readonly left: number;
  readonly right: number;
}

/** A shorter movement, in pixels, is a click with an unsteady hand. */
export const leastDrag = 4;

export function bindGestures(gestures: Gestures): void {
  bindDrag(gestures);
  bindPinch(gestures);
  bindZoom(gestures);
}

export function pointOf(canvas: HTMLCanvasElement, scale: TimeScale, event: MouseEvent): TimePoint {
  const { left, top } = canvas.getBoundingClientRect();
  const x = event.clientX - left;
  return { x, y: event.clientY - top, time: scale.time(x) };
}

function bindDrag({ canvas, state, scale, onPoint, onClick, onSelection }: Gestures): void {
  let start: TimePoint | null = null;
  let isDragging = false;
  const end = (): void => {
    if (isDragging) onSelection(null);
    [start, isDragging] = [null, false];
  };
  canvas.addEventListener('pointerdown', event => {
    end();
    if (event.button === 0 && event.isPrimary) start = pointOf(canvas, scale(), event);
  });
  canvas.addEventListener('pointermove', event => {
    const point = hoverAt(canvas, scale(), event);
    onPoint(point);
    if (!start || !event.isPrimary) return;
    if (!isDragging && Math.abs(point.x - start.x) < leastDrag) return;
    if (!isDragging) canvas.setPointerCapture(event.pointerId);
    isDragging = true;
    onSelection(selectionOf(scale(), start.x, point.x));
  });
  canvas.addEventListener('pointerup', event => {
    if (!start || !event.isPrimary) return;
    const point = pointOf(canvas, scale(), event);
    const { left, right } = selectionOf(scale(), start.x, point.x);
    if (!isDragging) onClick(point);
    else if (right - left >= leastDrag) showSpan(state, { from: scale().time(left), to: scale().time(right) });
    end();
    // The view may have changed, so another time is under the pointer now.
    hoverAt(canvas, scale(), event);
  });
  canvas.addEventListener('pointercancel', end);
  canvas.addEventListener('keydown', event => {
    if (event.key !== 'Escape' || !isDragging) return;
    event.preventDefault();
    end();
  });
  canvas.addEventListener('pointerleave', () => {
    setHoverTime(null);
    onPoint(null);
  });
}

function selectionOf({ width }: TimeScale, one: number, other: number): Selection {
  const limit = (x: number): number => Math.min(Math.max(x, gutter), width - margin);
  return { left: limit(Math.min(one, other)), right: limit(Math.max(one, other)) };
}

/** Tells all panels which time is under the pointer. */
export function hoverAt(canvas: HTMLCanvasElement, scale: TimeScale, event: MouseEvent): TimePoint {
  const point = pointOf(canvas, scale, event);
  setHoverTime(isOnAxis(scale, point.x) ? point.time : null);
  return point;
}

/** With two fingers on the canvas, the times under them stay under them. */
function bindPinch({ canvas, state, scale, onSelection }: Gestures): void {
  const fingers = new Map<number, number>();
  let held: readonly [number, number] | null = null;
  const places = (): readonly [number, number] | null => {
    const [one, other] = [...fingers.values()];
    return one === undefined || other === undefined ? null : [Math.min(one, other), Math.max(one, other)];
  };
  const lift = (event: PointerEvent): void => {
    fingers.delete(event.pointerId);
    held = null;
  };
  canvas.addEventListener('pointerdown', event => {
    if (event.pointerType !== 'touch') return;
    fingers.set(event.pointerId, pointOf(canvas, scale(), event).x);
    const at = places();
    held = at && [scale().time(at[0]), scale().time(at[1])];
  });
  canvas.addEventListener('pointermove', event => {
    if (!fingers.has(event.pointerId)) return;
    fingers.set(event.pointerId, pointOf(canvas, scale(), event).x);
    const at = places();
    if (!at || !held || at[1] - at[0] < leastDrag) return;
    onSelection(null);
    const perPixel = (held[1] - held[0]) / (at[1] - at[0]);
    const from = held[0] - (at[0] - gutter) * perPixel;
    showSpan(state, { from, to: from + (scale().width - gutter - margin) * perPixel });
  });
  canvas.addEventListener('pointerup', lift);
  canvas.addEventListener('pointercancel', lift);
}

/** The wheel and the double click. */
export function bindZoom({ canvas, state, scale }: Pick<Gestures, 'canvas' | 'state' | 'scale'>): void {
  const onWheel = (event: WheelEvent): void => {
    const isZoom = event.ctrlKey || event.metaKey;
    const isSideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (!isZoom && !isSideways) return;
    event.preventDefault();
    // Browsers report pixels, lines or pages.
    const unit = [1, 16, 400][event.deltaMode] ?? 1;
    if (isZoom) {
      const steps = Math.min(Math.max(event.deltaY * unit, -200), 200);
      zoom(state, 2 ** (steps / 200), pointOf(canvas, scale(), event).time);
    } else {
      const pixels = (event.deltaX === 0 ? event.deltaY : event.deltaX) * unit;
      pan(state, scale().time(pixels) - scale().time(0));
    }
    hoverAt(canvas, scale(), event);
  };
  canvas.addEventListener('wheel', onWheel, { passive: false });
  canvas.addEventListener('dblclick', () => resetSpan(state));
}
