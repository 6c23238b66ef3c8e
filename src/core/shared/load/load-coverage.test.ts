/** Negative controls of the verdict: each run would pass on its thresholds alone. */
import { describe, expect, test } from 'vitest';
import { bucketOf } from '#algorithms/histogram.ts';
import { UNINTERRUPTED, type Interruptions } from './load-coverage.ts';
import type { LoadPlan } from './load-plan.ts';
import { summarise, type LoadSummary } from './load-summary.ts';
import { parseShape, parseThresholds } from './plan-text.ts';
import { coverageText } from './report-numbers.ts';
import { reportInEnglish } from './report-texts.ts';
import { RunningSummary } from './running-summary.ts';
import { runVirtually, type VirtualServer } from './virtual-run.testing.ts';

const fast: VirtualServer = (at) => ({ doneMs: at + 2 });
const PLAN: Partial<LoadPlan> = {
  loop: { kind: 'open', rate: 100, shape: { kind: 'constant' } },
  durationMs: 20_000,
  thresholds: parseThresholds('p95<100ms, errors<1%'),
};

function measure(more: Partial<LoadPlan>, server = fast, interruptions: Partial<Interruptions> = {}): LoadSummary {
  const { plan, seconds } = runVirtually({ ...PLAN, ...more }, server);
  return summarise(plan, seconds, { ...UNINTERRUPTED, ...interruptions });
}

test('a complete run passes and states its coverage', () => {
  const summary = measure({});
  expect(summary).toMatchObject({ verdict: 'pass', inconclusive: [] });
  expect(coverageText(summary, reportInEnglish)).toBe(
    '20 of 20 s measured, 2000 of 2000 requests completed, 2 of 2 thresholds decided',
  );
});

describe.each([
  ['stopped', { endedEarly: 'stopped' }, 'none'],
  ['target-closed', { endedEarly: 'target-closed' }, 'inconclusive'],
  ['paused', { paused: true }, 'none'],
] as const)('an interrupted run (%s)', (reason, interruptions, withoutThresholds) => {
  test('passes no threshold', () => {
    expect(measure({}, fast, interruptions)).toMatchObject({
      verdict: 'inconclusive',
      inconclusive: [reason],
      judgements: [{ verdict: 'inconclusive' }, { verdict: 'inconclusive' }],
      coverage: { ...interruptions, thresholds: 2, decided: 0 },
    });
  });

  test('can still fail', () => {
    expect(measure({}, (at) => ({ doneMs: at + 500 }), interruptions).verdict).toBe('fail');
  });

  test(`without thresholds is ${withoutThresholds}`, () => {
    expect(measure({ thresholds: [] }, fast, interruptions).verdict).toBe(withoutThresholds);
  });
});

test.each(['spike:500@15s+2s', 'step:500@15s', 'ramp:200', 'sine:50@20s'])(
  'a request limit that cuts %s short is inconclusive',
  (text) => {
    const loop = { kind: 'open', rate: 100, shape: parseShape(text, 20_000) } as const;
    expect(measure({ loop, requestsMax: 1_000 }).inconclusive).toEqual(['shape-not-reached']);
    expect(measure({ loop, requestsMax: 1_000, warmupMs: 2_000 }).inconclusive).toEqual(['shape-not-reached']);
    expect(measure({ loop, requestsMax: 100_000 }).verdict).toBe('pass');
  },
);

test('a request limit is the normal end of a steady load', () => {
  expect(measure({ requestsMax: 1_000 }).verdict).toBe('pass');
});

test('thresholds on few or no requests are inconclusive', () => {
  expect(measure({ requestsMax: 5 }).inconclusive).toEqual(['too-few-requests']);
  expect(measure({ requestsMax: 5, warmupMs: 1_000 }).inconclusive).toEqual(['no-requests']);
});

test.each([
  [40, 'inconclusive'],
  [0, 'pass'],
])('with %d%% redirects to a login page, each threshold is %s', (perHundred, verdict) => {
  const { plan, seconds } = runVirtually(PLAN, fast);
  const redirected = seconds.map((row) => ({ ...row, redirects: { '302 → /login': perHundred } }));
  expect(summarise(plan, redirected)).toMatchObject({
    verdict,
    inconclusive: verdict === 'pass' ? [] : ['redirects'],
    judgements: [{ verdict }, { verdict }],
  });
});

describe('a closed loop', () => {
  const closed = { loop: { kind: 'closed', users: 1, thinkMs: 0 }, timeoutMs: 5_000 } as const;
  const instant: VirtualServer = (at) => ({ doneMs: at + 0.5 });

  test.each<[string, VirtualServer]>([
    ['refuses', (at) => ({ doneMs: at + 1, error: 'refused' })],
    ['hangs', () => ({ doneMs: Infinity })],
  ])('does not pass when its target %s for the second half, though few requests fail', (_, broken) => {
    const summary = measure(closed, (at) => (at < 10_000 ? instant(at) : broken(at)));
    expect(summary.failed / summary.offered).toBeLessThan(0.006);
    expect(summary).toMatchObject({ verdict: 'inconclusive', inconclusive: ['outage'] });
  });

  test('does not pass when its target hangs from the warm-up on', () => {
    const summary = measure({ ...closed, warmupMs: 2_000, timeoutMs: 10_000 }, (at) =>
      at >= 1_500 && at < 2_000 ? { doneMs: Infinity } : instant(at),
    );
    expect(summary).toMatchObject({ failed: 0, verdict: 'inconclusive', inconclusive: ['outage'] });
  });

  test('passes with scattered errors below its threshold', () => {
    let count = 0;
    const server: VirtualServer = (at) => ({ ...instant(at), ...(++count % 300 === 0 && { error: 'status-500' }) });
    expect(measure(closed, server).verdict).toBe('pass');
  });

  test('keeps an early outage in the running summary of a long run', () => {
    const { plan, seconds } = runVirtually({ ...PLAN, ...closed, durationMs: 100_000 }, (at) => ({
      doneMs: at < 10_000 ? Infinity : at + 20,
    }));
    const running = new RunningSummary(plan);
    for (const row of seconds) running.upsert(row);
    expect(running.make().inconclusive).toEqual(['outage']);
  });

  test('does not pass when the generator was suspended for half of it', () => {
    const { plan, seconds } = runVirtually({ ...PLAN, loop: { kind: 'closed', users: 10, thinkMs: 50 } }, fast, (at) =>
      at === 5_000 ? 10_000 : 1,
    );
    const stalled = seconds.map((row) =>
      row.second === 15 ? { ...row, wake: [...row.wake, [bucketOf(10_000_000), 1] as [number, number]] } : row,
    );
    expect(summarise(plan, stalled).inconclusive).toEqual(['generator-stalled']);
  });
});
