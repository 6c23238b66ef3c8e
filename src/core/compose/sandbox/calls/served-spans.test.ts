import { expect, test } from 'vitest';
import { ServedSpans } from './served-spans.ts';

test('a change belongs to the service that was serving, and otherwise to a worker’s job', () => {
  const spans = new ServedSpans();
  spans.begin('a', 'proxy', 100);
  spans.begin('b', 'web', 110);
  spans.end('b', 150);
  spans.end('a', 160);
  const sharing = ['proxy', 'web', 'worker'];
  expect([120, 155, 500].map((atMs) => spans.authorAmong(sharing, atMs))).toEqual([
    { from: 'web', isJob: false },
    { from: 'proxy', isJob: false },
    { from: 'worker', isJob: true },
  ]);
});
