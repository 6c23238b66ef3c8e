import { expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import { completePlan } from './load-plan.ts';
import { summarise } from './load-summary.ts';
import { createSender } from './sender.ts';
import { runVirtually } from './virtual-run.testing.ts';

/** Responds in 1 ms, but not at all from 2 s to 3 s. */
const silent = (at: number) => ({ doneMs: at >= 2_000 && at < 3_000 ? Infinity : at + 1 });
const offered = (retries: number) => {
  const loop = { kind: 'open', rate: 100, shape: { kind: 'constant' } } as const;
  return runVirtually({ loop, durationMs: 5_000, timeoutMs: 250, retries }, silent).seconds.map((row) => row.offered);
};

test('immediate retries multiply the load during an outage, but not after it', () => {
  expect(offered(0)).toEqual([100, 100, 100, 100, 100]);
  const [, before, during = 0, after = 0, later] = offered(2);
  expect([before, later]).toEqual([100, 100]);
  // All 100 are retried once; 75 of the retries also fall into the outage and are retried again.
  expect(during + after).toBe(100 + 100 + 100 + 75);
});

test('paused time is excluded from rates, even if the run is stopped later', () => {
  const plan = completePlan({ seed: 'x', warmupMs: 0, loop: { kind: 'open', rate: 100, shape: { kind: 'constant' } } });
  let now = 0;
  const sent: number[] = [];
  const { nowMs, send } = { nowMs: () => now, send: (slot: number) => sent.push(slot) };
  const sender = createSender({ plan, random: createRandom('x').next, nowMs, send });
  const runUntil = (endMs: number) => {
    for (; now < endMs; now += 1) {
      sender.tick();
      for (const slot of sent.splice(0)) sender.ended(slot, null, null);
    }
  };
  runUntil(2_000);
  sender.clock.pause(now);
  runUntil(32_000);
  sender.clock.resume(now);
  runUntil(34_000);
  const seconds = sender.recorder.take(4).map((row) => ({ ...row, atMs: 0, ready: null }));
  const { offered, measuredMs } = summarise(plan, seconds);
  expect(offered).toBe(400);
  expect(measuredMs).toBeGreaterThan(3_900);
  expect(measuredMs).toBeLessThan(4_100);
});

test('a new rate holds from its moment on, and the run can no longer pass', () => {
  const loop = { kind: 'open', rate: 100, shape: { kind: 'constant' } } as const;
  const plan = completePlan({
    seed: 'x',
    warmupMs: 0,
    durationMs: 4_000,
    loop,
    thresholds: [{ metric: 'errors', limitShare: 0 }],
  });
  let now = 0;
  const sent: number[] = [];
  const sender = createSender({
    plan,
    random: createRandom('x').next,
    nowMs: () => now,
    send: (slot) => sent.push(slot),
  });
  for (; !sender.exhausted(); now += 1) {
    if (now === 2_000) sender.setRate(20);
    sender.tick();
    for (const slot of sent.splice(0)) sender.ended(slot, null, null);
  }
  const seconds = sender.recorder.take(4).map((row) => ({ ...row, atMs: 0, ready: null }));
  expect(seconds.map((row) => row.offered)).toEqual([100, 100, 20, 20]);
  expect(summarise(plan, seconds).verdict).toBe('pass');
  expect(summarise(plan, seconds, { endedEarly: null, paused: false, isRateChanged: true }).inconclusive).toEqual([
    'rate-changed',
  ]);
});
