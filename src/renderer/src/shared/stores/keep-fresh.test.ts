import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { clusterStore } from './cluster-store.ts';
import { noteConnection } from './connection-store.ts';
import { markActive } from './idle-store.ts';
import { keepFresh, type Fresh, type Freshness } from './keep-fresh.ts';

let fresh: Fresh;
const received: unknown[] = [];

function follow(fetch: () => Promise<unknown>, more: Partial<Freshness<unknown>> = {}): void {
  fresh = keepFresh({
    fetch,
    onValue: (value) => received.push(value),
    onError: ({ code }) => received.push(code),
    ...more,
  });
}

const journalEvent = (): void => clusterStore.setState(({ snapshot }) => ({ snapshot: { ...snapshot } }));
function counter(): () => Promise<number> {
  let count = 0;
  return async () => (count += 1);
}

beforeEach(() => {
  vi.useFakeTimers();
  markActive();
  received.length = 0;
});
afterEach(() => {
  fresh.stop();
  vi.useRealTimers();
});

test('fetches once while nothing happens, and once more after a burst of events', async () => {
  follow(counter());
  await vi.advanceTimersByTimeAsync(0);
  for (let event = 0; event < 64; event += 1) journalEvent();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual([1, 2]);
});

test('an event during a fetch causes another, because the response may predate it', async () => {
  const slow = Promise.withResolvers<string>();
  follow(vi.fn<() => Promise<string>>().mockReturnValueOnce(slow.promise).mockResolvedValue('after'));
  journalEvent();
  slow.resolve('before');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual(['before', 'after']);
});

test('retries while a node starts', async () => {
  const starting = new OrreryError('starting', { node: 'master' });
  const fetch = vi.fn<() => Promise<string>>();
  follow(fetch.mockRejectedValueOnce(starting).mockRejectedValueOnce(starting).mockResolvedValue('tasks'));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual(['starting', 'starting', 'tasks']);
});

test('repeats a rejected request only after an event or a reconnection', async () => {
  follow(() => Promise.reject(new OrreryError('no-cluster')));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual(['no-cluster']);
  noteConnection(true);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual(['no-cluster', 'no-cluster']);
});

test('polls until the value is final', async () => {
  follow(counter(), { pollMs: (count) => (count === 3 ? null : 1_000) });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual([1, 2, 3]);
});

test('delivers nothing after it is stopped', async () => {
  follow(counter());
  fresh.stop();
  fresh.refresh();
  journalEvent();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual([]);
});
