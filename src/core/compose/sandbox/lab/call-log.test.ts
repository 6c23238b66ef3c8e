import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import { CallLog } from './call-log.ts';

test.each([
  ['asks for a lock with pauses', ['SET', 'SET', 'SET'], 100, 1],
  ['has asked only twice', ['GET', 'SET', 'SET'], 100, 0],
  ['loops without pauses', ['SET', 'SET', 'SET'], 2, 0],
  ['has got its lock', ['SET', 'SET', 'SET', 'GET'], 100, 0],
])('the loop of a client that %s', (_, commands, gapMs, count) => {
  const log = new CallLog({ gates: { background: new Set() } } as never);
  log.seen.push(...commands.map((command, index) => ({ call: call(command), atMs: 1 + index * gapMs }) as never));
  expect(log.loopSince(0)).toHaveLength(count);
});
