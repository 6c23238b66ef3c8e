/** Fits the graph into the area that the window gives it. Areas are in CSS pixels. */
import { inflate, type Box, type Size } from './geometry.ts';

export type Viewport = { x: number; y: number; zoom: number };

/** How far the user can zoom out. */
export const ZOOM_MIN = 0.15;
/**
 * Minimum zoom when the graph is fitted to the view: the smallest at which a card holds its text at `TEXT_PX_MIN`. A
 * graph that needs less is wrapped, or else panned.
 */
export const FITTED_ZOOM_MIN = 0.72;
/**
 * Maximum zoom when the graph is fitted to the view. A graph that is too small to fill the view at this zoom gets wider
 * spacing instead.
 */
const FITTED_ZOOM_MAX = 1.25;
const STRETCH_MAX = 1.6;
const STRETCH_STEP = 0.05;
/** The graph's font size in graph pixels, and the least that it may measure on the screen. */
const TEXT_PX = 12;
const TEXT_PX_MIN = 11;
/** Space kept around an element that is panned into view, in graph pixels. */
const REVEAL_MARGIN = 24;

/** The factor that keeps text legible at `zoom`. It changes in steps, so that zooming rarely moves the labels. */
export const textScaleAt = (zoom: number): number =>
  Math.max(1, Math.ceil((25 * TEXT_PX_MIN) / TEXT_PX / Math.max(FITTED_ZOOM_MIN, zoom)) / 25);

function zoomToFit({ left, right, top, bottom }: Box, area: Size): number {
  const zoom = Math.min(FITTED_ZOOM_MAX, area.width / (right - left), area.height / (bottom - top));
  return Math.max(FITTED_ZOOM_MIN, zoom);
}

/** The size of `area` in graph pixels, at the zoom that fits `box` into it. */
export function areaInGraphPixels(box: Box, area: Size): Size {
  const zoom = zoomToFit(box, area);
  return { width: area.width / zoom, height: area.height / zoom };
}

/** The factor by which `box` can be widened to fill the area. It changes in steps, so that relayouts are rare. */
export function stretchIn(box: Box, area: Size): number {
  const factor = areaInGraphPixels(box, area).width / (box.right - box.left);
  return Math.min(STRETCH_MAX, Math.max(1, Math.floor(factor / STRETCH_STEP) * STRETCH_STEP));
}

/** The viewport that centres `box`. If the box does not fit, it is panned just enough to show `focus`. */
export function fitBox(box: Box, area: Size, focus: Box | null = null): Viewport {
  const zoom = zoomToFit(box, area);
  const shown = focus && inflate(focus, REVEAL_MARGIN);
  const offset = (start: 'left' | 'top', end: 'right' | 'bottom', length: number): number => {
    const centred = (length - (box[start] + box[end]) * zoom) / 2;
    if (shown === null || (box[end] - box[start]) * zoom <= length + 1) return centred;
    return Math.max(-shown[start] * zoom, Math.min(centred, length - shown[end] * zoom));
  };
  return { zoom, x: offset('left', 'right', area.width), y: offset('top', 'bottom', area.height) };
}
