import { expect, test } from 'vitest';
import { call, inserted, Notes } from '../../resilience/experiments/experiments.testing.ts';
import { HeadStarts } from './head-start.ts';
import { Writes } from '../journey/writes.ts';
import { systemClock } from '#main/compose/sandbox/host/system-clock.ts';

const calls = [
  call('BEGIN'),
  call('INSERT invoices'),
  call('LPUSH', { to: 'redis', connection: 1 }),
  call('BRPOP', { from: 'worker', to: 'redis', isJob: true, connection: 2 }),
  call('SELECT invoices', { from: 'worker', isJob: true, connection: 3 }),
  call('COMMIT'),
];

test.each([
  ['keeps it if the request is as quick as before', [100, 100], true],
  ['keeps it on a machine that has become slower', [100, 1_500], true],
  ['keeps it after one stall', [100, 3_000, 100], true],
  ['keeps it if the request was slow anyway', [2_500, 2_600], true],
  ['takes it back if the request waits for the worker', [100, 2_100, 2_100, 100], false],
])('gives a write a head start, and %s', (_, durationsMs, isKept) => {
  const notes = new Notes([{ request: 'POST /invoices', appended: [] }]);
  const writes = new Writes({ clock: systemClock() } as never, [{ state: 0 }] as never);
  const bench = { writes, gates: { background: new Set() } };
  const headStarts = new HeadStarts({ experiments: notes.experiments, bench } as never);
  const repeat = notes.run({ write: 0, sent: [0] }, { calls, rows: [inserted('invoices', { id: 1 })] });
  const repeated = durationsMs.map((endMs) => headStarts.needsRepeat({ ...repeat, startMs: 0, endMs, waitedMs: 0 }));
  expect(repeated.indexOf(false)).toBe(durationsMs.length - 1);
  expect(writes.overtakersOf(0).length > 0).toBe(isKept);
});
