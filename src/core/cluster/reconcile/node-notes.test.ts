import { expect, test } from 'vitest';
import { NO_NOTES, updateNotes, type SupervisorEvent, type NodeNotes } from './node-notes.ts';

const NOW = 100_000;
const after = (news: SupervisorEvent[], notes: Partial<NodeNotes> = {}): NodeNotes =>
  news.reduce<NodeNotes>((known, next) => updateNotes(known, next, NOW), { ...NO_NOTES, ...notes });

test('a requested exit, or one after a minute of uptime, resets the failure count', () => {
  const exits = [
    { wasRequested: true, livedMs: 0 },
    { wasRequested: false, livedMs: 60_000 },
    { wasRequested: false, livedMs: 10 },
  ];
  expect(exits.map((exited) => after([{ exited }], { failures: 5 }).failures)).toEqual([0, 1, 6]);
});

test('the backoff doubles with each rejected action, up to 30 s, and resets on success', () => {
  const refused = (times: number) => after(Array.from({ length: times }, (): SupervisorEvent => 'action-refused'));
  expect([1, 2, 3, 9].map((times) => refused(times).notBeforeMs)).toEqual(
    [1_000, 2_000, 4_000, 30_000].map((waitMs) => NOW + waitMs),
  );
  expect(updateNotes(refused(5), 'action-done', NOW).rejectedActions).toBe(0);
});

test('a kill is retried only if no exit was reported meanwhile', () => {
  expect(after(['action-begun', 'end-sent', 'action-over'])).toMatchObject({ busy: false, notBeforeMs: NOW + 1_000 });
  const exited = { exited: { wasRequested: true, livedMs: 1 } };
  expect(after(['action-begun', exited, 'end-sent', 'action-over'])).toMatchObject({ notBeforeMs: null });
});

test('a drain keeps its first request time, and is retried sooner if rejected', () => {
  const notes = after(['drain-sent'], { drain: { firstRequestedAtMs: 7, retryAtMs: NOW } });
  expect(notes.drain).toEqual({ firstRequestedAtMs: 7, retryAtMs: NOW + 5_000 });
  expect(updateNotes(notes, 'drain-refused', NOW).drain).toEqual({ firstRequestedAtMs: 7, retryAtMs: NOW + 1_000 });
});
