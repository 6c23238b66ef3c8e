import { expect, test } from 'vitest';
import type { SamplePush } from '#contract/contract.ts';
import { HeartbeatHistory } from './heartbeat-history.ts';

test('forgets nodes that are long gone, since an autoscaler keeps creating new ones', () => {
  const history = new HeartbeatHistory();
  const hear = (node: string, atMs: number) =>
    history.note({ monitor: 'master', receivedAtMs: atMs, sample: { beats: [{ node, atMs }] } } as SamplePush);
  hear('worker-1', 1_000);
  for (let atMs = 2_000; atMs < 600_000; atMs += 1_000) hear('worker-2', atMs);
  expect(Object.keys(history.since(0)).sort()).toEqual(['master', 'worker-2']);
});
