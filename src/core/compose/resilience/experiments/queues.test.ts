import { expect, test } from 'vitest';
import { at, call, Notes, updated } from './experiments.testing.ts';

const inRedis = (command: string) => call(command, { from: 'worker', to: 'redis', isJob: true });
const counted = (value: number) => [updated('redis.count', { key: 'count', value: 0 }, { value })];

test.each([
  ['elsewhere', [], 'repeated-write'],
  ['that Redis, whose statistics it may be', [inRedis('BRPOP')], null],
])('a count is doubled by a job that comes from %s', (_, taking, kind) => {
  const raise = inRedis('INCRBY');
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, {
    rows: counted(5),
    calls: [...taking, raise],
  });
  const seen = { rows: counted(10), calls: [...taking, raise, raise] };
  const cut = notes.run({ write: 0, sent: [0], action: at('cut-after', raise) }, seen);
  expect(notes.experiments.judge(cut).kind).toBe(kind);
});
