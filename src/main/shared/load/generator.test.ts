/** Tests the generator's timing on a virtual clock. */
import { describe, expect, test } from 'vitest';
import { completePlan, type LoadPlan } from '#core/shared/load/load-plan.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { summarise, type LoadSummary } from '#core/shared/load/load-summary.ts';
import { WINDOWS_TICK_MS } from './generator-clock.ts';
import { Generator, type GeneratorRuntime } from './generator.ts';
import { wireTarget } from './target-requests.ts';

type World = {
  /** When the response to a request sent at `sentMs` arrives. */
  respondAt?: (sentMs: number) => number;
  /** Timer resolution: timers fire and blocking calls return on multiples of this. */
  tickMs?: number;
  slackMs?: number;
  orders?: Record<number, (generator: Generator) => void>;
};

/** One turn of the event loop. */
const TURN_MS = 0.05;

function run(given: Partial<LoadPlan>, world: World = {}): { summary: LoadSummary; endedMs: number; turns: number } {
  const { respondAt = (sentMs) => sentMs + 1, tickMs = 0, slackMs = 0, orders = {} } = world;
  const target = { kind: 'http', method: 'GET', url: 'http://localhost/', headers: {}, body: null } as const;
  const plan = completePlan({ seed: 'virtual', warmupMs: 0, target, ...given });
  const queue: { atMs: number; callback: (() => void) | null }[] = [];
  let now = 0;
  let turns = 0;
  let isClosed = false;
  const at = (atMs: number, callback: () => void): (() => void) => {
    const event: (typeof queue)[number] = { atMs, callback };
    queue.splice(queue.findLastIndex((other) => other.atMs <= atMs) + 1, 0, event);
    return () => (event.callback = null);
  };
  const onTick = (ms: number): number => (tickMs === 0 ? ms : Math.ceil(ms / tickMs) * tickMs);
  const runtime: GeneratorRuntime = {
    clock: {
      slackMs,
      nowMs: () => now,
      after: (ms, callback) => at(onTick(now + ms), callback),
      immediate(callback) {
        turns += 1;
        at(now + TURN_MS, callback);
      },
      block(ms) {
        if (ms > 0) now = onTick(now + ms);
      },
    },
    connect: (events) => ({
      openCount: 0,
      send(slot) {
        const [atMs, timeoutAtMs] = [respondAt(now), now + plan.timeoutMs];
        if (atMs > timeoutAtMs) at(timeoutAtMs, () => events.failed(slot, 'timeout'));
        else at(atMs, () => events.responded(slot, { status: 200, body: '', location: null }));
      },
      sweep: () => undefined,
      close: () => (isClosed = true),
    }),
  };
  const rows = new Map<number, LoadSecond>();
  const onReport = ({ seconds }: { seconds: Omit<LoadSecond, 'atMs' | 'ready'>[] }): void => {
    for (const row of seconds) rows.set(row.second, { ...row, atMs: 0, ready: null });
  };
  const generator = new Generator({ plan, target: wireTarget(target, null, 'run'), onReport }, runtime);
  for (const [atMs, order] of Object.entries(orders)) at(Number(atMs), () => order(generator));
  for (const event of drain(queue)) {
    now = Math.max(now, event.atMs);
    event.callback?.();
    if (isClosed) break;
  }
  const seconds = [...rows.values()].sort((a, b) => a.second - b.second);
  return { summary: summarise(plan, seconds), endedMs: now, turns };
}

function* drain<T>(queue: T[]): Iterable<T> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) yield next;
}

const constant = (rate: number): LoadPlan['loop'] => ({ kind: 'open', rate, shape: { kind: 'constant' } });
const never = (): number => Infinity;

test('measures a server stall in full, which a closed-loop client would mostly miss', () => {
  const respondAt = (sentMs: number): number => (sentMs >= 500 && sentMs < 1_500 ? 1_500 : sentMs + 1);
  const { summary } = run({ loop: constant(100), durationMs: 4_000 }, { respondAt });
  expect(summary).toMatchObject({ offered: 400, ok: 400 });
  // A quarter of the requests waited, evenly between 0 and 1 s, so p90 is at 600 ms.
  expect(summary.intended.p90Ms).toBeGreaterThan(580);
  expect(summary.intended.p90Ms).toBeLessThan(620);
  expect(summary.naive.p95Ms).toBeLessThan(2);
  expect(summary.naiveCorrected.p90Ms).toBeGreaterThan(400);
});

test('drops requests beyond the in-flight limit, and counts them', () => {
  const plan = { loop: constant(100), durationMs: 1_000, inFlightMax: 10, timeoutMs: 5_000 };
  const { summary } = run(plan, { respondAt: never });
  expect(summary).toMatchObject({ offered: 100, sent: 10, notSent: 90, verdict: 'all-failed' });
});

test('a pause suspends the schedule', () => {
  const orders = { 300: (one: Generator) => one.pause(true), 900: (one: Generator) => one.pause(false) };
  const { summary, endedMs } = run({ loop: constant(100), durationMs: 1_000 }, { orders });
  expect(endedMs).toBeGreaterThan(1_590);
  expect(summary).toMatchObject({ offered: 100, ok: 100 });
  expect(summary.intended.maxMs).toBeLessThan(3);
});

test('a stop waits two seconds for responses, and a run without responses is inconclusive', () => {
  const orders = { 305: (one: Generator) => one.stop() };
  const { summary, endedMs } = run({ loop: constant(100), durationMs: 60_000 }, { respondAt: never, orders });
  expect(endedMs).toBeGreaterThanOrEqual(2_305);
  expect(endedMs).toBeLessThan(2_330);
  expect(summary).toMatchObject({
    sent: 31,
    ok: 0,
    failed: 0,
    verdict: 'inconclusive',
    inconclusive: ['no-responses'],
  });
});

describe('with timers that step by 15.6 ms, as on Windows', () => {
  const windows = { tickMs: WINDOWS_TICK_MS, slackMs: WINDOWS_TICK_MS };
  const plan: Partial<LoadPlan> = { loop: { kind: 'open', rate: 50, shape: { kind: 'poisson' } }, durationMs: 5_000 };

  test('a generator that expects precise timers is invalid', () => {
    expect(run(plan, { tickMs: WINDOWS_TICK_MS }).summary.invalid).toMatchObject([{ rule: 'lag' }, { rule: 'wake' }]);
  });

  test.each([1, 40])('a run is valid and measures a latency of %d ms', (latencyMs) => {
    const { summary } = run(plan, { ...windows, respondAt: (sentMs) => sentMs + latencyMs });
    expect(summary).toMatchObject({ verdict: 'none', invalid: [] });
    expect(summary.lagP99Ms).toBeLessThan(0.2);
    expect(summary.intended.p99Ms).toBeLessThan(latencyMs + 0.5);
  });

  test('a slow target fails', () => {
    const thresholds = [{ metric: 'latency', quantile: 0.9, limitMs: 20 } as const];
    expect(run({ ...plan, thresholds }, { ...windows, respondAt: (at) => at + 40 }).summary.verdict).toBe('fail');
  });

  test('a closed loop honours a think time shorter than the timer resolution', () => {
    const { summary } = run({ loop: { kind: 'closed', users: 1, thinkMs: 4 }, durationMs: 1_000 }, windows);
    expect(summary.verdict).toBe('none');
    expect(summary.ok).toBeGreaterThan(190);
  });
});

test('with precise timers it does not poll between requests', () => {
  const { summary, turns } = run({ loop: constant(50), durationMs: 2_000 });
  expect(summary.ok).toBe(100);
  expect(turns).toBeLessThanOrEqual(2 * summary.ok);
});
