/**
 * A canvas as wide as its container and as sharp as the screen, which draws itself again when either changes.
 *
 * Colours come from the style sheet, so dark mode, print and high contrast are decided in one place.
 */
import { element } from './dom.ts';

export interface Paint {
  readonly context: CanvasRenderingContext2D;
  /** In CSS pixels. */
  readonly width: number;
  readonly height: number;
  /** `colour('ok')` is the value of `--ok`. */
  readonly colour: (name: string) => string;
}

export interface Canvas {
  readonly element: HTMLCanvasElement;
  /** Draws in the next frame, however often it is called. */
  readonly redraw: () => void;
  /** In CSS pixels. */
  setHeight(height: number): void;
}

interface CanvasOptions {
  readonly height: number;
  /** Description for screen readers. */
  readonly label: string;
  readonly draw: (paint: Paint) => void;
}

export const font = '12px system-ui, sans-serif';

export function createCanvas({ height: firstHeight, label, draw }: CanvasOptions): Canvas {
  const canvas = element('canvas', { role: 'img', 'aria-label': label, tabindex: 0 });
  let height = firstHeight;
  const paint = (): void => {
    const width = canvas.clientWidth;
    if (width === 0) return;
    const ratio = window.devicePixelRatio || 1;
    const [pixels, rows] = [Math.round(width * ratio), Math.round(height * ratio)];
    if (canvas.width !== pixels || canvas.height !== rows) [canvas.width, canvas.height] = [pixels, rows];
    const context = canvas.getContext('2d');
    if (!context) return;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, width, height);
    context.font = font;
    draw({ context, width, height, colour });
  };
  const redraw = inNextFrame(paint);
  const setHeight = (wanted: number): void => {
    height = wanted;
    canvas.style.height = `${wanted}px`;
    redraw();
  };
  setHeight(height);
  new ResizeObserver(redraw).observe(canvas);
  themeListeners.add(paint);
  return { element: canvas, redraw, setHeight };
}

/** The result calls `act` in the next frame, once, however often it is called until then. */
export function inNextFrame(act: () => void): () => void {
  let request = 0;
  return () => {
    request ||= requestAnimationFrame(() => {
      request = 0;
      act();
    });
  };
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

/** From now on, only what is inside the box is drawn. */
export function clip(context: CanvasRenderingContext2D, { x, y, width, height }: Box): void {
  context.beginPath();
  context.rect(x, y, width, height);
  context.clip();
}

type Pair = readonly [x: number, y: number];

export function strokeLine(context: CanvasRenderingContext2D, from: Pair, to: Pair): void {
  context.beginPath();
  context.moveTo(...from);
  context.lineTo(...to);
  context.stroke();
}

const colours = new Map<string, string>();

/** The value of a custom property of the style sheet. */
export function colour(name: string): string {
  let value = colours.get(name);
  if (value === undefined) {
    value = getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
    colours.set(name, value);
  }
  return value;
}

const themeListeners = new Set<() => void>();

/**
 * Must be called when the colours have changed. All canvases draw at once, because printing does not wait for a frame.
 */
export function themeChanged(): void {
  colours.clear();
  for (const listener of themeListeners) listener();
}
