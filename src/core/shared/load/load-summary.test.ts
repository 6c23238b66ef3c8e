import { describe, expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import type { LoadPlan } from './load-plan.ts';
import { lagLimitMs, summarise } from './load-summary.ts';
import { errorRatioText, thresholdTexts, percentileText } from './report-numbers.ts';
import { reportInEnglish } from './report-texts.ts';
import { runVirtually, type VirtualServer } from './virtual-run.testing.ts';

const OPEN = (rate: number, kind: 'constant' | 'poisson' = 'poisson'): LoadPlan['loop'] => ({
  kind: 'open',
  rate,
  shape: { kind },
});
const measure = (...args: Parameters<typeof runVirtually>) => {
  const { plan, seconds } = runVirtually(...args);
  return summarise(plan, seconds);
};

/** Responds in 1 ms, but stalls for the first second of every ten; requests wait until the stall ends. */
const stalling: VirtualServer = (at) => ({
  doneMs: (at % 10_000 < 1_000 ? Math.ceil((at + 1) / 1_000) * 1_000 : at) + 1,
});

/** One server, first come first served, exponential service times of mean 1 000 / `perSecond` ms. */
function queueing(perSecond: number, seed: string): VirtualServer {
  const random = createRandom(seed);
  let free = 0;
  return (at) => {
    free = Math.max(at, free) + random.exponential(1_000 / perSecond);
    return { doneMs: free };
  };
}

describe('a server that stalls 1 s in every 10 s, at 100/s', () => {
  const summary = measure({ loop: OPEN(100), durationMs: 100_000 }, stalling);

  test('shows in intended latency: a tenth of the requests wait uniformly up to 1 s', () => {
    expect(summary.intended.p95Ms).toBeGreaterThan(420);
    expect(summary.intended.p95Ms).toBeLessThan(580);
    expect(summary.intended.p99Ms).toBeGreaterThan(850);
    expect(summary.intended.p99Ms).toBeLessThan(950);
  });

  test('barely shows in naive latency, and mostly shows after correction', () => {
    expect(summary.naive.p99Ms).toBeLessThan(5);
    expect(summary.naiveCorrected.p95Ms).toBeGreaterThan(300);
    expect(summary.naiveCount).toBeGreaterThan(1_000);
  });

  test('barely shows in a closed loop either', () => {
    const closed = measure({ loop: { kind: 'closed', users: 1, thinkMs: 9 }, durationMs: 100_000 }, stalling);
    expect(closed.service.p99Ms).toBeLessThan(5);
    expect(closed.service.maxMs).toBeGreaterThan(900);
  });
});

describe('a queue with one server (M/M/1)', () => {
  test('has the theoretical 95th percentile, ln 20 / (μ − λ)', { tags: ['slow'] }, () => {
    const truthMs = (Math.log(20) / (100 - 50)) * 1_000;
    // Tick every 0.1 ms. Ticking every 1 ms would add about 0.5 ms of lag to the expected 60 ms.
    const { intended } = measure({ loop: OPEN(50), durationMs: 2_000_000 }, queueing(100, 'mm1'), () => 0.1);
    expect(Math.abs((intended.p95Ms ?? 0) / truthMs - 1)).toBeLessThan(0.05);
  });

  test("follows Little's law", () => {
    const { littlesLaw } = measure({ loop: OPEN(50), durationMs: 600_000 }, queueing(100, 'little'));
    expect(littlesLaw.ratio).toBeCloseTo(1, 1);
    expect(littlesLaw.inFlight).toBeGreaterThan(0.8);
    expect(littlesLaw.inFlight).toBeLessThan(1.2);
  });

  test("violates Little's law while its queue grows, because there is no steady state", () => {
    const { littlesLaw } = measure({ loop: OPEN(150), durationMs: 5_000, timeoutMs: 60_000 }, queueing(100, 'full'));
    expect(littlesLaw.ratio).toBeGreaterThan(1.2);
  });
});

describe('the verdict', () => {
  const fast: VirtualServer = (at) => ({ doneMs: at + 10 });
  const limit = (quantile: number, limitMs: number) => [{ metric: 'latency' as const, quantile, limitMs }];

  test('passes when the whole interval is below the limit, fails when above', () => {
    const plan = { loop: OPEN(100), durationMs: 20_000 };
    expect(measure({ ...plan, thresholds: limit(0.95, 20) }, fast).verdict).toBe('pass');
    expect(measure({ ...plan, thresholds: limit(0.95, 5) }, fast).verdict).toBe('fail');
  });

  test('is inconclusive when there are too few requests, or the limit lies within the interval', () => {
    const few = measure({ loop: OPEN(10, 'constant'), durationMs: 1_000, thresholds: limit(0.95, 50) }, fast);
    expect(few.judgements).toMatchObject([{ verdict: 'inconclusive', high: null }]);
    const random = createRandom('near');
    const near = measure({ loop: OPEN(100), durationMs: 10_000, thresholds: limit(0.5, 10) }, (at) => ({
      doneMs: at + random.between(0, 20),
    }));
    expect(near.verdict).toBe('inconclusive');
  });

  test('counts failed requests as slower than any limit', () => {
    const random = createRandom('failing');
    const server: VirtualServer = (at) => (random.chance(0.1) ? { doneMs: at + 1, error: 'status-503' } : fast(at));
    const plan = { loop: OPEN(100), durationMs: 20_000 };
    const summary = measure(
      { ...plan, thresholds: [...limit(0.95, 100), { metric: 'errors', limitShare: 0.2 }] },
      server,
    );
    expect(summary.judgements.map(({ verdict }) => verdict)).toEqual(['fail', 'pass']);
    expect(summary.intended.p95Ms).toBeNull();
    expect(summary.verdict).toBe('fail');
    expect(summary.errors['status-503']).toBe(summary.failed);
  });

  test.each([
    { tookMs: 10, limitMs: 20, verdict: 'invalid' },
    { tookMs: 10, limitMs: 60, verdict: 'invalid' },
    { tookMs: 10, limitMs: 200, verdict: 'pass' },
    { tookMs: 190, limitMs: 200, verdict: 'invalid' },
    { tookMs: 300, limitMs: 200, verdict: 'fail' },
  ])('of $tookMs ms against $limitMs ms is $verdict with 30 ms of lag', ({ tookMs, limitMs, verdict }) => {
    const plan = { loop: OPEN(100), durationMs: 5_000, thresholds: limit(0.95, limitMs) };
    const server: VirtualServer = (at) => ({ doneMs: at + tookMs });
    const isInvalid = verdict === 'invalid';
    expect(measure(plan, server, () => 30)).toMatchObject({
      verdict,
      invalid: [{ rule: 'lag', limit: 2 }],
      judgements: [{ verdict: isInvalid ? 'inconclusive' : verdict }],
      coverage: { decided: isInvalid ? 0 : 1 },
    });
  });

  test('on too few requests is inconclusive, with or without lag', () => {
    const plan = { loop: OPEN(10), durationMs: 2_000, thresholds: limit(0.95, 500) };
    expect(measure(plan, fast, () => 30).inconclusive).toEqual(['too-few-requests']);
  });

  test('without thresholds is invalid only if lag is a notable part of the latency', () => {
    const lagging = (server: VirtualServer) => measure({ loop: OPEN(100), durationMs: 5_000 }, server, () => 9).verdict;
    expect([lagging(fast), lagging((at) => ({ doneMs: at + 2_000 }))]).toEqual(['invalid', 'none']);
  });

  test('is a pass if the limits hold despite slight generator lag, and invalid if they do not', () => {
    const plan = { loop: OPEN(100), durationMs: 5_000 };
    const late = (limitMs: number) => measure({ ...plan, thresholds: limit(0.95, limitMs) }, fast, () => 8);
    expect(late(100)).toMatchObject({ verdict: 'pass', invalid: [] });
    expect(late(4)).toMatchObject({ verdict: 'invalid', invalid: [{ rule: 'lag' }] });
  });

  test.each(['no-descriptor', 'no-port', 'no-memory'])('is invalid when the generator hit the error %s', (error) => {
    const plan: Partial<LoadPlan> = {
      loop: OPEN(100, 'constant'),
      durationMs: 5_000,
      thresholds: [{ metric: 'errors', limitShare: 0.01 }],
    };
    const summary = measure(plan, (at) => (at < 1_000 ? { doneMs: at + 1, error } : fast(at)));
    expect(summary.verdict).toBe('invalid');
    expect(summary.invalid).toEqual([{ rule: error, value: 100, limit: 0 }]);
  });

  test('is all-failed if every request fails, even with a lagging generator and no thresholds', () => {
    const plan = { loop: OPEN(100), durationMs: 5_000, inFlightMax: 20, timeoutMs: 1_000 };
    for (const server of [(at: number) => ({ doneMs: at + 1, error: 'refused' }), () => ({ doneMs: Infinity })])
      expect(measure(plan, server, () => 30)).toMatchObject({ ok: 0, invalid: [], verdict: 'all-failed' });
    const late = measure(
      { ...plan, timeoutMs: 20 },
      () => ({ doneMs: Infinity }),
      () => 30,
    );
    expect(late.verdict).toBe('invalid');
  });

  test('is inconclusive when a limit holds only without the requests in flight at the stop', () => {
    const thresholds = [...limit(0.95, 100), { metric: 'errors' as const, limitShare: 0.05 }];
    const { plan, seconds } = runVirtually({ loop: OPEN(100), durationMs: 20_000, thresholds }, fast);
    const held = seconds.map((row) => (row.second < 15 ? row : { ...row, ok: 0, intended: [], service: [] }));
    expect(summarise(plan, seconds).verdict).toBe('pass');
    expect(summarise(plan, held).judgements.map(({ verdict }) => verdict)).toEqual(['inconclusive', 'inconclusive']);
  });

  test('is invalid when the generator stalled for longer than the request timeout', () => {
    const plan = { loop: OPEN(100, 'constant'), durationMs: 60_000, timeoutMs: 1_000, thresholds: limit(0.5, 100) };
    const summary = measure(
      plan,
      (at) => ({ doneMs: at + 1 }),
      (at) => (at === 5_000 ? 40_000 : 1),
    );
    expect(summary).toMatchObject({ offered: 6_000, ok: 6_000, verdict: 'invalid' });
  });

  test('is invalid when requests were not sent', () => {
    const summary = measure({ loop: OPEN(100), durationMs: 5_000, inFlightMax: 5 }, (at) => ({ doneMs: at + 100 }));
    expect(summary.invalid.map(({ rule }) => rule)).toEqual(['not-sent']);
    expect(summary.offered).toBe(summary.sent + summary.notSent);
  });

  test('tolerates a lag of 1 % of a high latency limit', () => {
    const { plan } = runVirtually({ durationMs: 100, thresholds: limit(0.95, 1_000) }, fast);
    expect(lagLimitMs(plan)).toBe(10);
  });
});

describe('a run', () => {
  test('excludes the warm-up, and counts timeouts', () => {
    const summary = measure(
      { loop: OPEN(100, 'constant'), warmupMs: 1_000, durationMs: 2_000, timeoutMs: 500 },
      (at) => ({ doneMs: at < 1_000 ? at + 300 : at < 2_000 ? at + 10_000 : at + 1 }),
    );
    expect(summary).toMatchObject({ offered: 200, sent: 200, ok: 100, failed: 100 });
    expect(summary.intended.p50Ms).toBeLessThan(5);
    expect(summary.errors).toEqual({ timeout: 100 });
  });

  test('ends at its request limit, like the course client that sends 1,000 in a row', () => {
    const closed = { loop: { kind: 'closed' as const, users: 1, thinkMs: 0 }, requestsMax: 1_000, durationMs: 600_000 };
    const summary = measure(closed, (at) => ({ doneMs: at + 2 }));
    expect(summary).toMatchObject({ offered: 1_000, ok: 1_000, failed: 0 });
    expect(summary.measuredMs).toBeGreaterThan(1_900);
    expect(summary.measuredMs).toBeLessThan(2_300);
  });

  test('that ends early reports its true rate, however long the last responses take', () => {
    const summary = measure({ loop: OPEN(100, 'constant'), requestsMax: 200 }, (at) => ({ doneMs: at + 6_000 }));
    expect(summary).toMatchObject({ offered: 200, ok: 200 });
    expect(summary.offeredPerSecond).toBeCloseTo(100, 0);
    expect(summary.okPerSecond).toBeCloseTo(100, 0);
  });

  test('stays within its request limit, including retries', () => {
    const failing: VirtualServer = (at) => ({ doneMs: at + 50, error: 'status-503' });
    const summary = measure({ loop: OPEN(100, 'constant'), requestsMax: 100, retries: 3 }, failing);
    expect(summary.offered).toBe(100);
  });

  test('records latencies per worker', () => {
    let turn = 0;
    const summary = measure({ loop: OPEN(100, 'constant'), durationMs: 2_000 }, (at) => {
      turn += 1;
      return { doneMs: at + (turn % 2 === 0 ? 5 : 50), worker: turn % 2 === 0 ? 'worker-2' : 'worker-10' };
    });
    expect(summary.workers.map(({ worker, ok }) => [worker, ok])).toEqual([
      ['worker-2', 100],
      ['worker-10', 100],
    ]);
    expect(summary.workers[1]?.p50Ms).toBeGreaterThan(45);
  });
});

test('warm-up requests that fail later count neither as failed nor in the error breakdown', () => {
  const plan = { loop: OPEN(100, 'constant'), warmupMs: 1_000, durationMs: 2_000, timeoutMs: 500 };
  // The first response arrives 0.2 s after the warm-up.
  const summary = measure(plan, (at) => ({ doneMs: at < 1_200 ? Infinity : at + 1 }));
  expect(summary.failed).toBeGreaterThan(0);
  expect(Object.values(summary.errors)).toEqual([summary.failed]);
});

test('without requests, percentiles show a dash instead of falling among the failures', () => {
  const thresholds = [{ metric: 'latency' as const, quantile: 0.95, limitMs: 10 }];
  const { plan } = runVirtually({ durationMs: 100, thresholds }, stalling);
  const summary = summarise(plan, []);
  const [judgement] = summary.judgements;
  expect(percentileText(summary, summary.intended.p95Ms, reportInEnglish)).toBe('–');
  expect(judgement && thresholdTexts(judgement, summary, reportInEnglish)).toMatchObject({ value: '–', interval: '–' });
});

describe('with a generator that lags by 30 ms', () => {
  const NO_ERRORS = { metric: 'errors', limitShare: 0 } as const;
  const ERRORS = { metric: 'errors', limitShare: 0.01 } as const;
  const P95 = { metric: 'latency', quantile: 0.95, limitMs: 100 } as const;
  const P50 = { metric: 'latency', quantile: 0.5, limitMs: 5 } as const;
  const failing =
    (error?: string): VirtualServer =>
    (at) => ({ doneMs: at + 1, ...(error !== undefined && at >= 2_000 && at < 4_000 && { error }) });
  const lagging = (thresholds: LoadPlan['thresholds'], server: VirtualServer, timeoutMs = 1_000) =>
    measure({ loop: OPEN(100), durationMs: 10_000, timeoutMs, thresholds }, server, () => 30);

  test('counted failures fail the run, and only the latencies are void', () => {
    const summary = lagging([ERRORS, P95, P50], failing('status-500'));
    expect(summary).toMatchObject({ verdict: 'fail', invalid: [{ rule: 'lag' }], coverage: { decided: 2 } });
    expect(summary.judgements.map(({ verdict }) => verdict)).toEqual(['fail', 'fail', 'inconclusive']);
  });

  test('an error limit passes, unless a latency limit is checked too', () => {
    expect(lagging([ERRORS, NO_ERRORS], failing()).verdict).toBe('pass');
    expect(lagging([ERRORS, P50], failing()).verdict).toBe('invalid');
  });

  test('failures that the generator may have caused do not fail the target', () => {
    expect(lagging([ERRORS], failing('no-port')).verdict).toBe('invalid');
    expect(lagging([ERRORS], failing('timeout')).verdict).toBe('fail');
    expect(lagging([ERRORS], failing('timeout'), 20).verdict).toBe('invalid');
  });
});

test('an error limit of 0 passes on few requests, and fails on one error among many', () => {
  const thresholds = [{ metric: 'errors', limitShare: 0 } as const];
  const few = measure({ loop: OPEN(1, 'constant'), durationMs: 6_000, thresholds }, (at) => ({ doneMs: at + 1 }));
  expect(few).toMatchObject({ offered: 6, verdict: 'pass' });
  let count = 0;
  const once: VirtualServer = (at) => ({ doneMs: at + 1, ...(++count === 7 && { error: 'reset' }) });
  expect(measure({ loop: OPEN(100), durationMs: 20_000, thresholds }, once)).toMatchObject({
    failed: 1,
    verdict: 'fail',
  });
  const { plan } = runVirtually({ durationMs: 100, thresholds }, once);
  expect(summarise(plan, []).judgements).toMatchObject([{ verdict: 'inconclusive' }]);
});

test('the error ratio of a stopped run is the same beside its threshold and beside its count', () => {
  const thresholds = [{ metric: 'errors', limitShare: 0.01 } as const];
  const { plan, seconds } = runVirtually({ loop: OPEN(100, 'constant'), durationMs: 4_000, thresholds }, (at) => ({
    doneMs: at + 1,
    ...(at < 1_000 && { error: 'reset' }),
  }));
  const summary = summarise(
    plan,
    seconds.map((row) => (row.second < 2 ? row : { ...row, ok: 0, intended: [], service: [] })),
  );
  const values = summary.judgements.map((result) => thresholdTexts(result, summary, reportInEnglish).value);
  expect([errorRatioText(summary), ...values]).toEqual(['50 %', '50 %']);
});
