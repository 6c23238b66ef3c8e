import { expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import { summarise } from './load-summary.ts';
import { RunningSummary } from './running-summary.ts';
import { runVirtually } from './virtual-run.testing.ts';

test('the running summary equals the summary of all seconds, even if rows arrive twice', () => {
  const random = createRandom('running');
  const { plan, seconds } = runVirtually(
    {
      loop: { kind: 'open', rate: 20, shape: { kind: 'poisson' } },
      warmupMs: 5_000,
      durationMs: 300_000,
      timeoutMs: 3_000,
    },
    (at) => ({
      doneMs: at + random.exponential(100),
      worker: `worker-${random.integer(3)}`,
      ...(random.chance(0.05) && { error: 'reset' }),
    }),
  );
  const running = new RunningSummary(plan);
  for (const row of seconds) {
    running.upsert({ ...row, offered: 0, intended: [] });
    running.upsert(row);
    if (row.second === 150) expect(running.make()).toEqual(summarise(plan, seconds.slice(0, seconds.indexOf(row) + 1)));
  }
  for (const row of seconds.slice(0, 100)) running.upsert(row);
  expect(running.make()).toEqual(summarise(plan, seconds));
});

test('requests due during a generator stall count, however late their responses arrive', () => {
  const { plan, seconds } = runVirtually(
    {
      loop: { kind: 'open', rate: 20, shape: { kind: 'poisson' } },
      warmupMs: 0,
      durationMs: 300_000,
      timeoutMs: 1_000,
    },
    (at) => ({ doneMs: at + 10 }),
  );
  const running = new RunningSummary(plan);
  for (const row of seconds) running.upsert(row.second === 50 ? { ...row, intended: [], service: [] } : row);
  for (const row of seconds) if (row.second === 50) running.upsert(row);
  expect(running.make()).toEqual(summarise(plan, seconds));
});
