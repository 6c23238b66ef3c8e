import { expect, test } from 'vitest';
import { WindowRequests } from './window-requests.ts';

test('the latest request waits for the first window, and later requests reach every window', async () => {
  const asks = new WindowRequests();
  asks.send({ show: 'page', page: 'load' });
  asks.send({ show: 'node', node: 'master' });
  const stop = new AbortController();
  const first = asks.follow(stop.signal);
  expect((await first.next()).value).toEqual({ show: 'node', node: 'master' });
  const second = asks.follow(stop.signal);
  const both = [second.next(), first.next()];
  asks.send({ show: 'page', page: 'records' });
  for (const next of both) expect((await next).value).toEqual({ show: 'page', page: 'records' });
  stop.abort();
  expect((await first.next()).done).toBe(true);
});
