import { expect, test } from 'vitest';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { baselineOf } from './comparison-store.ts';

const LOAD: JournalBody = { type: 'load-started', run: 'a', name: 'a', by: 'user' };
const READY: JournalBody = { type: 'node-ready', node: 'worker-1', tookMs: 1 };

/** The baseline of a fault at 101 s. */
const baselineAfter = (body: JournalBody, atMs: number) =>
  baselineOf([{ seq: 1, hlc: '', atMs, body }], 101_000, 2_000);

test('the baseline is the 30 s before the fault, if nothing changed in them', () => {
  expect(baselineAfter(LOAD, 50_000)).toEqual({ fromMs: 70_000, toMs: 100_000 });
});

test('the baseline begins after the last change of the load or the nodes', () => {
  for (const body of [LOAD, READY]) expect(baselineAfter(body, 91_000)).toEqual({ fromMs: 92_000, toMs: 100_000 });
});

test('nothing is compared if the load changed just before the fault, or during it', () => {
  for (const atMs of [99_000, 105_000]) expect(baselineAfter(LOAD, atMs)).toBeNull();
});

test('a node event during the fault may be its effect, and keeps the comparison', () => {
  expect(baselineAfter(READY, 105_000)).toEqual({ fromMs: 70_000, toMs: 100_000 });
});
