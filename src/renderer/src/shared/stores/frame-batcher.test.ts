import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createFrameBatcher } from './frame-batcher.ts';

const FRAME_MS = 16;
let batches: string[][];
let add: (items: string[]) => void;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('document', { hidden: false });
  vi.stubGlobal('requestAnimationFrame', (callback: () => void) => setTimeout(callback, FRAME_MS));
  batches = [];
  add = createFrameBatcher<string>(
    (items) => batches.push(items),
    (item) => item === 'requested',
  );
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('a prelude waits for the item that follows it, and both are then applied at once', () => {
  add(['requested']);
  vi.advanceTimersByTime(3 * FRAME_MS);
  add(['exited']);
  expect(batches).toEqual([['requested', 'exited']]);
});

test('other items are applied together in the next frame', () => {
  add(['first']);
  add(['second']);
  expect(batches).toEqual([]);
  vi.advanceTimersByTime(FRAME_MS);
  expect(batches).toEqual([['first', 'second']]);
});

test('a prelude that nothing follows is still applied', () => {
  add(['requested']);
  vi.runAllTimers();
  expect(batches).toEqual([['requested']]);
});
