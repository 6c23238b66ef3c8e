import { expect, test } from 'vitest';
import { heartbeatEvents, heartbeatsAt, type Heartbeats } from './heartbeats.ts';

const SEEN = { from: 'caller', everyMs: 1_000, lastMs: 10_000 } as const;

test('heartbeats count as missing after several intervals, not after one late beat', () => {
  expect(heartbeatsAt(SEEN, 12_500)).toMatchObject({ silentMs: 2_500, isMissing: false });
  expect(heartbeatsAt(SEEN, 15_000)).toMatchObject({ silentMs: 5_000, isMissing: true });
});

test('one event is journaled when heartbeats stop, and one when they resume', () => {
  const at = (nowMs: number, heartbeats: Heartbeats | null = heartbeatsAt(SEEN, nowMs)) => [
    { from: 'datanode', to: 'headnode', port: 5000, heartbeats },
    { from: 'web', to: 'api', port: 80, heartbeats: null },
  ];
  const stopped = heartbeatEvents(new Set(), at(15_000));
  const event = { type: 'service-heartbeats', node: 'datanode', to: 'headnode', everyMs: 1_000 };
  expect(stopped.events).toEqual([{ ...event, silentMs: 5_000, missing: true }]);
  expect(heartbeatEvents(stopped.missing, at(16_000)).events).toEqual([]);
  expect(heartbeatEvents(stopped.missing, at(10_100)).events).toEqual([{ ...event, silentMs: 100, missing: false }]);
  const answering = { ...heartbeatsAt(SEEN, 15_000), from: 'callee' } as const;
  expect(heartbeatEvents(new Set(), at(0, answering)).events).toMatchObject([{ node: 'headnode', to: 'datanode' }]);
});
