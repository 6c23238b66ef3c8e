import { mkdtempSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import { cascade, frameOffset, placeWindow, readWindowState, SIZE, writeWindowState } from './window-state.ts';

const LAPTOP = { x: 0, y: 25, width: 1_440, height: 875 };
const BESIDE = { x: 1_440, y: 0, width: 1_920, height: 1_080 };
const at = (x: number, y: number, width = 1_000, height = 700) => ({
  bounds: { x, y, width, height },
  maximized: false,
});

test('the first start lets the system position the window, and fits it to the screen', () => {
  expect(placeWindow(null, [LAPTOP])).toEqual({ width: SIZE.width, height: SIZE.height });
  expect(placeWindow(null, [{ x: 0, y: 0, width: 1_280, height: 672 }])).toEqual({ width: 1_280, height: 672 });
});

test("distinguishes the window frame's offset from a move by the user", () => {
  const { bounds } = at(100, 70);
  expect(frameOffset(bounds, { ...bounds, x: 101, y: 90 })).toEqual({ x: 1, y: 20 });
  expect(frameOffset(bounds, { ...bounds, x: 400 })).toEqual({ x: 0, y: 0 });
});

test.each([
  ['on the first screen', at(100, 100), { x: 100, y: 100, width: 1_000, height: 700 }],
  ['on the second', at(1_500, 0), { x: 1_500, y: 0, width: 1_000, height: 700 }],
  ['partly outside', at(-900, 100), { x: -900, y: 100, width: 1_000, height: 700 }],
  ['larger than its screen', at(10, 30, 3_000, 2_000), { x: 10, y: 30, width: 1_440, height: 875 }],
  ['too small to use', at(10, 30, 10, 10), { width: SIZE.minWidth, height: SIZE.minHeight }],
])('restores the saved bounds: %s', (_, kept, expected) => {
  expect(placeWindow(kept, [LAPTOP, BESIDE])).toMatchObject(expected);
});

test.each([
  ['its screen is gone', at(1_500, 0)],
  ['its title bar is above', at(100, -50)],
  ['nearly all is outside', at(-950, 100)],
])('discards a saved position that is unreachable: %s', (_, kept) => {
  const placed = placeWindow(kept, [LAPTOP]);
  expect(placed).toEqual({ width: 1_000, height: 700 });
});

test('round-trips the window state, and ignores a missing or invalid file', () => {
  const file = path.join(mkdtempSync(path.join(os.tmpdir(), 'orrery-window-')), 'window.json');
  expect(readWindowState(file)).toBeNull();
  writeWindowState(file, at(1, 2));
  expect(readWindowState(file)).toEqual(at(1, 2));
  for (const text of [
    '',
    '{}',
    '{"bounds":{"x":"1"}}',
    '{"bounds":{"x":1e9,"y":0,"width":1,"height":1},"maximized":true}',
  ]) {
    writeFileSync(file, text);
    expect(readWindowState(file)).toBeNull();
  }
  expect(() => writeWindowState('/no/such/folder/window.json', at(1, 2))).not.toThrow();
});

test('cascades a new window and keeps it on the same screen', () => {
  const { bounds } = at(100, 100);
  expect(cascade(bounds, [LAPTOP, BESIDE])).toEqual({ ...bounds, x: 132, y: 132 });
  const corner = at(440, 200).bounds;
  expect(cascade(corner, [LAPTOP])).toEqual({ ...corner, x: LAPTOP.x, y: LAPTOP.y });
});
