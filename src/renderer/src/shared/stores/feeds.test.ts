import { expect, test, vi } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { addFeed, connectFeeds } from './feeds.ts';

const never = (): Promise<never> => new Promise(() => {});
const silentClient = (): Client => ({
  call: never,
  stream: () => ({ [Symbol.asyncIterator]: () => ({ next: never }) }),
  onConnection: () => () => {},
  close: () => {},
});

test('a page feed switches to the new client, and its old subscription is aborted', () => {
  vi.stubGlobal('reportError', vi.fn());
  const [panel, recording] = [silentClient(), silentClient()];
  const feed = vi.fn(async () => {});
  connectFeeds(recording);
  addFeed(feed);
  connectFeeds(panel);
  expect(feed.mock.calls).toEqual([
    [recording, expect.objectContaining({ aborted: true })],
    [panel, expect.objectContaining({ aborted: false })],
  ]);
});
