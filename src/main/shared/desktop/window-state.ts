/** Window size and position, persisted for the next start. */
import { readFileSync, writeFileSync } from 'node:fs';
import { z } from 'zod';

type Rectangle = { x: number; y: number; width: number; height: number };
export type WindowState = { bounds: Rectangle; maximized: boolean };

const coordinate = z.number().int().min(-100_000).max(100_000);
const windowState = z.object({
  bounds: z.object({ x: coordinate, y: coordinate, width: coordinate, height: coordinate }),
  maximized: z.boolean(),
});

export const SIZE = { width: 1_360, height: 860, minWidth: 720, minHeight: 480 };
/** Minimum visible width of the title bar for the window to be draggable. */
const REACHABLE_PX = 80;

/**
 * Returns a window's initial bounds: the saved ones, with the size clamped to the screen. If the window's saved screen
 * is gone, omits x and y, which centres the window on the primary screen. `screens` holds the work area of each
 * display.
 */
export function placeWindow(saved: WindowState | null, screens: readonly Rectangle[]): Partial<Rectangle> {
  // Without saved bounds, NaN coordinates match no screen, so the window is centred.
  const bounds = saved?.bounds ?? { ...SIZE, x: NaN, y: NaN };
  const savedScreen = screens.find((screen) => isReachableOn(screen, bounds));
  const workArea = savedScreen ?? screens[0] ?? bounds;
  const size = {
    width: Math.max(SIZE.minWidth, Math.min(bounds.width, workArea.width)),
    height: Math.max(SIZE.minHeight, Math.min(bounds.height, workArea.height)),
  };
  return savedScreen === undefined ? size : { x: bounds.x, y: bounds.y, ...size };
}

/** Upper bound on a title bar's height. */
const FRAME_MAX_PX = 100;

/**
 * Returns how far the window's frame shifts its position. X11 places a window by its frame, but reports the position of
 * its content. Returns zero if the difference is too large for a frame, because the window must then have been moved or
 * tiled.
 */
export function frameOffset(requested: Rectangle, reported: Rectangle): { x: number; y: number } {
  const offset = { x: reported.x - requested.x, y: reported.y - requested.y };
  return Math.max(Math.abs(offset.x), Math.abs(offset.y)) > FRAME_MAX_PX ? { x: 0, y: 0 } : offset;
}

/** Offset between cascaded windows. */
const CASCADE_PX = 32;

/** Bounds for an additional window: the size of `other`, offset down and right if that fits on the screen. */
export function cascade(other: Rectangle, screens: readonly Rectangle[]): Rectangle {
  const moved = { ...other, x: other.x + CASCADE_PX, y: other.y + CASCADE_PX };
  const fits = ({ x, y, width, height }: Rectangle) =>
    moved.x >= x && moved.y >= y && moved.x + moved.width <= x + width && moved.y + moved.height <= y + height;
  if (screens.some(fits)) return moved;
  const screen = screens.find((candidate) => isReachableOn(candidate, other)) ?? screens[0] ?? other;
  return { ...moved, x: screen.x, y: screen.y };
}

/** Whether enough of the window's top edge is on `screen` for the user to drag the window. */
function isReachableOn(screen: Rectangle, window: Rectangle): boolean {
  const left = Math.max(screen.x, window.x);
  const right = Math.min(screen.x + screen.width, window.x + window.width);
  return right - left >= REACHABLE_PX && window.y >= screen.y && window.y < screen.y + screen.height - REACHABLE_PX / 2;
}

/** Reads the saved state; null if the file is missing or invalid. */
export function readWindowState(file: string): WindowState | null {
  try {
    return windowState.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    return null;
  }
}

/** Saves the window's state, ignoring errors. */
export function writeWindowState(file: string, state: WindowState): void {
  try {
    writeFileSync(file, JSON.stringify(state), { mode: 0o600 });
  } catch {
    // Ignore the error: at worst, the window is centred at the next start.
  }
}
