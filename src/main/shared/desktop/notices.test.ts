import { expect, test } from 'vitest';
import { reduceAll } from '#core/shared/state/reducer.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import { noticeOf } from './notices.ts';
import { desktopTranslator } from './desktop-texts.ts';

const say = desktopTranslator('en', 'en');
const events = (...bodies: JournalBody[]): JournalEvent[] =>
  bodies.map((body, index) => ({ seq: index + 1, hlc: '', atMs: index, body }));

/** The notices that the last of these events causes. */
function told(...bodies: JournalBody[]) {
  const all = events(...bodies);
  const last = all.at(-1);
  return last ? noticeOf(last, reduceAll(all), say) : null;
}

const wanted: JournalBody = { type: 'node-wanted', node: 'worker-1', role: 'worker', by: 'user' };
const exited: JournalBody = { type: 'node-exited', node: 'worker-1', cause: 'killed', exitCode: 137, atMs: 2 };

test('notifies of an unexpected exit, but not of an intentional kill', () => {
  expect(told(wanted, exited)).toEqual({
    title: 'worker-1 exited: killed',
    body: 'Exit code 137. Open Orrery for details.',
  });
  expect(told(wanted, { type: 'node-kill-asked', node: 'worker-1', by: 'user' }, exited)).toBeNull();
  expect(told(wanted, { type: 'cluster-stopping', keepVolumes: false }, exited)).toBeNull();
  expect(told(exited)).toBeNull();
});

test('notifies of a lost engine, but not of a routine event', () => {
  expect(told({ type: 'engine-lost', reason: 'no answer' })).toMatchObject({ body: 'no answer' });
  expect(told(wanted)).toBeNull();
});
