/** Canvas helpers: HiDPI sizing, lines and theme colours. */
import type { CSSProperties } from 'react';

export type Surface = { context: CanvasRenderingContext2D; width: number; height: number };

/** Sizes `canvas` to its element and clears it; null while it has no size. Coordinates are CSS pixels. */
export function prepareCanvas(canvas: HTMLCanvasElement): Surface | null {
  const { clientWidth: width, clientHeight: height } = canvas;
  const context = canvas.getContext('2d');
  if (!context || width === 0 || height === 0) return null;
  const ratio = window.devicePixelRatio || 1;
  if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
  }
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, height);
  return { context, width, height };
}

const COLOURS = [
  'ground',
  'line',
  'line-strong',
  'dim',
  'text',
  'accent',
  'ok',
  'retry',
  'error',
  'compute',
  'storage',
  'unknown',
] as const;
export type Colour = (typeof COLOURS)[number];
export type Colours = Record<Colour, string>;

type Point = { x: number; y: number };

/** A straight line, one pixel wide. */
export function strokeRule(context: CanvasRenderingContext2D, colour: string, from: Point, to: Point): void {
  context.strokeStyle = colour;
  context.lineWidth = 1;
  context.beginPath();
  context.moveTo(from.x, from.y);
  context.lineTo(to.x, to.y);
  context.stroke();
}

/** Draws a line through `points`. A null entry leaves a gap, and an isolated point is drawn as a short dash. */
export function strokeLine(context: CanvasRenderingContext2D, points: readonly (Point | null)[]): void {
  context.lineJoin = 'round';
  context.beginPath();
  points.forEach((point, index) => {
    if (point === null) return;
    const before = points[index - 1] ?? null;
    if (before === null) context.moveTo(point.x - 1, point.y);
    context.lineTo(point.x, point.y);
  });
  context.stroke();
}

/**
 * Returns the inline style that gives a legend label a line swatch in `colour`. The label must have the CSS class
 * `drawn`.
 */
export const legendStyle = (colour: Colour, line = '2px solid') =>
  ({ '--drawn': `${line} var(--${colour})` }) as CSSProperties;

/** Resolves the theme colours, because a canvas cannot use CSS variables. Call again after a theme change. */
export function themeColours(): Colours {
  const probe = document.body.appendChild(document.createElement('i'));
  const entries = COLOURS.map((name) => {
    probe.style.color = `var(--${name})`;
    return [name, getComputedStyle(probe).color];
  });
  probe.remove();
  return Object.fromEntries(entries) as Colours;
}

/** Calls `listener` now and whenever the theme changes. Returns a disposer. */
export function onTheme(listener: () => void): () => void {
  listener();
  const observer = new MutationObserver(listener);
  observer.observe(document.documentElement, { attributeFilter: ['data-mantine-color-scheme'] });
  return () => observer.disconnect();
}
