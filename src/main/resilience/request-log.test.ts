import { expect, test } from 'vitest';
import { BEFORE, every, READ, request } from '#core/resilience/evidence.testing.ts';
import { RequestLog } from './request-log.ts';

test('an endless stream does not count as a call, or as a pending request during a later fault', () => {
  const log = new RequestLog();
  const stream = request({ from: 'volume', to: 'master', command: null, protocol: 'http2' }, 100, null, 'waiting');
  log.add([stream, ...every(500, BEFORE, (atMs) => request(READ, atMs, 1))], (node) => node);
  expect(log.edges(BEFORE).map(({ to }) => to)).toEqual(['store']);
  expect(log.around(log.sample(BEFORE), 200_000).requests).not.toContainEqual(stream);
  expect([...log.longPolls(stream, Date.now())]).toEqual([null]);
});
