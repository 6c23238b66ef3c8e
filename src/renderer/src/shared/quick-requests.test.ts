import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { replaceClient } from './bridge.ts';
import { editRecord, putRecord, resetRequests } from './quick-requests.ts';
import { clusterStore } from './stores/cluster-store.ts';

const call = vi.fn(async () => ({ code: clusterStore.getState().snapshot.monitors.headnode ? undefined : 'starting' }));
const setHeadnode = (headnode: boolean): void =>
  clusterStore.setState({ snapshot: { ...EMPTY_SNAPSHOT, monitors: { master: true, headnode } } });

beforeEach(() => {
  vi.useFakeTimers();
  call.mockClear();
  replaceClient({ call } as unknown as Client);
  setHeadnode(false);
});
afterEach(() => {
  vi.useRealTimers();
  clusterStore.setState({ snapshot: EMPTY_SNAPSHOT });
});

test.each([
  ['is sent again once the headnode is up', () => undefined, 2],
  ['is withdrawn by an edit', () => editRecord({ value: 'other' }), 1],
  ['is not sent to the next cluster', resetRequests, 1],
])('a put to a headnode that is starting %s', async (_, meanwhile, calls) => {
  const sending = putRecord();
  await vi.advanceTimersByTimeAsync(60_000);
  meanwhile();
  setHeadnode(true);
  await sending;
  expect(call).toHaveBeenCalledTimes(calls);
});
