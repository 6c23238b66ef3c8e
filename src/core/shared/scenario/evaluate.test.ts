import { expect, test } from 'vitest';
import type { JournalEvent } from '../state/journal.ts';
import type { LoadRun } from '../load/load-run.ts';
import { runVirtually, type VirtualServer } from '../load/virtual-run.testing.ts';
import type { InjectedFault } from './detection.ts';
import { evaluateExpectations, type Observations } from './evaluate.ts';
import { describeExpected, describeActual } from './result-text.ts';
import { scenarioSchema, type Expectation } from './scenario-schema.ts';
import { overallVerdict } from './scenario-result.ts';

/** Responds in 1 ms, but stalls from 5 s to 8 s; requests wait until the stall ends. */
const standing: VirtualServer = (at) => ({ doneMs: (at >= 5_000 && at < 8_000 ? 8_000 : at) + 1 });

const expecting = (expected: object): Expectation =>
  scenarioSchema.parse({ name: 'x', load: {}, expect: expected }).expect;

function findings(server: VirtualServer, rest: Partial<Observations> = {}): Observations {
  const run = runVirtually(
    { loop: { kind: 'open', rate: 100, shape: { kind: 'constant' } }, durationMs: 20_000 },
    server,
  );
  return { load: run as unknown as LoadRun, faults: [], events: [], endedAtMs: 100_000, hasDetector: true, ...rest };
}
const killAt = (runMs: number, rest: Partial<InjectedFault> = {}): InjectedFault => ({
  atMs: 0,
  runMs,
  endRunMs: runMs + 2_000,
  lastedMs: Infinity,
  nodes: [],
  ...rest,
});
const lines = (expected: object, found: Observations) =>
  evaluateExpectations(expecting(expected), found).map(
    (one) => `${one.verdict}: ${describeExpected(one.expected)}: ${describeActual(one)}`,
  );
const verdicts = (expected: object, found: Observations) =>
  evaluateExpectations(expecting(expected), found).map(({ verdict }) => verdict);

test('evaluates upper and lower limits, over the whole load or a time range', () => {
  const found = findings(standing);
  expect(verdicts({ p50: 'under 10ms', p95: 'under 100ms' }, found)).toEqual(['pass', 'fail']);
  expect(verdicts({ p95: 'over 1s', p50: 'over 1s' }, found)).toEqual(['fail', 'pass']);
  const during = [
    { from: '0s', to: '5s', p95: 'under 10ms' },
    { from: '5s', to: '8s', p50: 'over 1s' },
  ];
  expect(verdicts({ during }, found)).toEqual(['pass', 'pass']);
});

test('a time range without requests reports that nothing was measured', () => {
  const found = findings(standing);
  const part = { from: '30s', to: '40s', p95: 'under 10ms', errors: 'under 1%' };
  expect(lines({ during: [part] }, found)).toEqual([
    'inconclusive: p95 under 10ms, from 30s to 40s: nothing was measured',
    'inconclusive: errors under 1 %, from 30s to 40s: nothing was measured',
  ]);
});

test('a range that begins within a second does not pass by skipping that second', () => {
  const during = [{ from: '2.5s', to: '16s', errors: 'under 1%' }];
  const failing = findings((at) => ({ doneMs: at + 1, ...(at >= 2_500 && at < 2_900 && { error: 'reset' }) }));
  expect(evaluateExpectations(expecting({ during }), failing)).toMatchObject([{ reason: 'partial-second' }]);
  expect(
    verdicts(
      { during },
      findings((at) => ({ doneMs: at + 1 })),
    ),
  ).toEqual(['pass']);
});

test('errors and recovery do not pass if the generator stalled for seconds', () => {
  const withStall = (stallMs: number) => {
    const plan = { loop: { kind: 'open', rate: 100, shape: { kind: 'constant' } }, durationMs: 20_000 } as const;
    const run = runVirtually(
      plan,
      (at) => ({ doneMs: at + 1 }),
      (at) => (at === 5_000 ? stallMs : 1),
    );
    const found = findings(standing, { load: run as unknown as LoadRun, faults: [killAt(5_000)] });
    return verdicts({ errors: 'under 1%', recovery: 'under 10s' }, found);
  };
  expect([withStall(500), withStall(3_000)]).toEqual([
    ['pass', 'pass'],
    ['invalid', 'invalid'],
  ]);
});

test('fast redirects after a fault are neither a recovery nor a low latency', () => {
  const healthy = findings((at) => ({ doneMs: at + 1 }), { faults: [killAt(5_000)] });
  const load = healthy.load ?? expect.fail('no load');
  const seconds = load.seconds.map((row) =>
    row.second < 5 ? row : { ...row, redirects: { '302 → /login': row.offered } },
  );
  const expected = { 'closed-loop-p90': 'under 10ms', recovery: 'under 5s' };
  expect(verdicts(expected, healthy)).toEqual(['pass', 'pass']);
  expect(verdicts(expected, { ...healthy, load: { ...load, seconds } })).toEqual(['inconclusive', 'fail']);
  const onlyRedirects = load.seconds.map((row) => ({ ...row, redirects: { '302 → /login': row.offered } }));
  const redirected = { ...healthy, load: { ...load, seconds: onlyRedirects } };
  expect(verdicts({ recovery: 'under 5s' }, redirected)).toEqual(['inconclusive']);
});

test('an earlier fault does not inflate the baseline of a later one', () => {
  const isSlow = (at: number) => (at >= 3_000 && at < 5_000) || (at >= 9_000 && at < 16_000);
  const found = findings((at) => ({ doneMs: at + (isSlow(at) ? 500 : 1) }), { faults: [killAt(3_000), killAt(9_000)] });
  expect(lines({ recovery: 'under 5s' }, found)).toEqual(['fail: recovery under 5s: 7000 ms']);
});

test('closed-loop latency hides a stall that open-loop latency shows', () => {
  expect(verdicts({ p90: 'over 500ms', 'closed-loop-p90': 'under 10ms' }, findings(standing))).toEqual([
    'pass',
    'pass',
  ]);
});

test('recovery is measured from the fault to the first healthy seconds', () => {
  const faults = [killAt(4_500)];
  expect(lines({ recovery: 'under 5s' }, findings(standing, { faults }))).toEqual(['pass: recovery under 5s: 3500 ms']);
  expect(verdicts({ recovery: 'under 3s' }, findings(standing, { faults }))).toEqual(['fail']);
  const unharmed = findings((at) => ({ doneMs: at + 1 }), { faults });
  expect(lines({ recovery: 'under 3s' }, unharmed)).toEqual(['pass: recovery under 3s: 0 ms']);
  const never = findings((at) => ({ doneMs: at + (at > 5_000 ? 500 : 1) }), { faults });
  expect(lines({ recovery: 'under 3s' }, never)).toEqual([
    'fail: recovery under 3s: requests had not recovered when the load ended',
  ]);
  expect(verdicts({ recovery: 'under 3s' }, findings(standing))).toEqual(['inconclusive']);
  // The load was stopped during the outage.
  const run = findings((at) => ({ doneMs: at + 1 }), { faults });
  const seconds = (run.load?.seconds ?? []).map((row) => (row.second < 5 ? row : { ...row, intended: [], ok: 0 }));
  const given = { ...run, load: { ...run.load, seconds } as LoadRun };
  expect(verdicts({ recovery: 'under 3s' }, given)).toEqual(['fail']);
  const late = findings(standing, { faults: [killAt(21_000)] });
  expect(verdicts({ recovery: 'over 3s' }, late)).toEqual(['inconclusive']);
  expect(verdicts({ recovery: 'under 3s' }, late)).toEqual(['inconclusive']);
});

test.each([
  [17, 'pass: recovery under 15s: 12500 ms'],
  [18, 'inconclusive: recovery under 15s: the load ended before recovery could be seen for 3 s'],
])('healthy from second %i to the end at 20 s: %s', (goodS, line) => {
  const faults = [killAt(4_500)];
  const server: VirtualServer = (at) => ({ doneMs: at + (at >= 5_000 && at < goodS * 1_000 ? 500 : 1) });
  expect(lines({ recovery: 'under 15s' }, findings(server, { faults }))).toEqual([line]);
});

test('detection is measured until the last affected node is suspected', () => {
  const suspect = (node: string, atMs: number) =>
    ({ atMs, body: { type: 'monitor-event', event: { type: 'member-suspect', node } } }) as unknown as JournalEvent;
  const faults = [killAt(2_000, { atMs: 10_000, nodes: ['worker-1', 'worker-2'] })];
  const events = [
    suspect('worker-1', 9_000),
    suspect('worker-1', 11_000),
    { atMs: 10_500, body: { type: 'node-paused', node: 'worker-2', paused: true } } as JournalEvent,
    suspect('worker-2', 13_000),
  ];
  const found = { load: null, faults, events, endedAtMs: 100_000, hasDetector: true };
  expect(lines({ detection: 'under 3s' }, found)).toEqual(['pass: detection under 3s: 2500 ms']);
  expect(verdicts({ detection: 'under 2s' }, found)).toEqual(['fail']);
  expect(verdicts({ during: [{ from: '3s', to: '9s', detection: 'under 2s' }] }, found)).toEqual(['inconclusive']);
  expect(verdicts({ detection: 'under 9s' }, { ...found, events: events.slice(0, 2) })).toEqual(['fail']);
});

test('a failed check outweighs an inconclusive one', () => {
  const judged = evaluateExpectations(
    expecting({ p50: 'under 10ms', recovery: 'under 1s', p95: 'under 100ms' }),
    findings(standing),
  );
  expect(overallVerdict(judged)).toBe('fail');
  expect(overallVerdict(judged.filter(({ verdict }) => verdict !== 'fail'))).toBe('inconclusive');
  expect(overallVerdict([])).toBe('inconclusive');
});

const healthy: VirtualServer = (at) => ({ doneMs: at + 1 });
const reasons = (expected: object, found: Observations) =>
  evaluateExpectations(expecting(expected), found).map(({ verdict, reason }) => [verdict, reason]);

test('a load that never reached its target passes nothing', () => {
  const found = findings((at) => ({ doneMs: at + 1, error: 'refused' }));
  expect(verdicts({ p50: 'over 100ms', 'closed-loop-p90': 'under 1s', errors: 'over 20%' }, found)).toEqual([
    'inconclusive',
    'inconclusive',
    'inconclusive',
  ]);
  expect(verdicts({ errors: 'under 1%' }, found)).toEqual(['fail']);
});

test('fast failures make latency checks inconclusive', () => {
  const found = findings((at) => ({ doneMs: at + 1, ...(at > 2_000 && { error: 'refused' }) }));
  expect(reasons({ p50: 'over 100ms', 'closed-loop-p90': 'under 1s', errors: 'over 20%' }, found)).toEqual([
    ['inconclusive', 'failed-requests'],
    ['inconclusive', 'failed-requests'],
    ['pass', null],
  ]);
});

test('a load that was stopped, or that ends before the fault or the time range, passes nothing', () => {
  const whole = findings(healthy);
  const stopped = { ...whole, load: { ...whole.load, state: 'stopped' } as LoadRun };
  expect(reasons({ errors: 'under 5%' }, whole)).toEqual([['pass', null]]);
  expect(reasons({ errors: 'under 5%' }, stopped)).toEqual([['inconclusive', 'load-stopped']]);
  const faults = [killAt(15_000, { endRunMs: 45_000, lastedMs: 30_000 })];
  expect(reasons({ errors: 'under 5%' }, { ...whole, faults })).toEqual([['inconclusive', 'load-too-short']]);
  const afterLoad = { ...whole, faults: [killAt(25_000)] };
  expect(reasons({ errors: 'under 5%' }, afterLoad)).toEqual([['inconclusive', 'load-too-short']]);
  const paused = { ...whole, load: { ...whole.load, summary: { coverage: { paused: true } } } as LoadRun };
  expect(reasons({ errors: 'under 5%' }, paused)).toEqual([['inconclusive', 'load-stopped']]);
  const during = [{ from: '10s', to: '40s', errors: 'under 5%' }];
  expect(reasons({ during }, whole)).toEqual([['inconclusive', 'load-too-short']]);
});

test('recovery includes an outage that starts some seconds after the fault', () => {
  const found = findings(standing, { faults: [killAt(2_000)] });
  expect(lines({ recovery: 'under 3s' }, found)).toEqual(['fail: recovery under 3s: 6000 ms']);
});

test('users who are all blocked have not recovered', () => {
  const load = runVirtually(
    { loop: { kind: 'closed', users: 1, thinkMs: 10 }, durationMs: 20_000, timeoutMs: 30_000 },
    (at) => ({
      doneMs: (at >= 5_900 && at < 12_000 ? 12_000 : at) + 1,
    }),
  ) as unknown as LoadRun;
  expect(verdicts({ recovery: 'under 3s' }, findings(healthy, { load, faults: [killAt(5_900)] }))).toEqual(['fail']);
});

test('an ongoing outage decides only the limits that it has already exceeded', () => {
  const found = findings((at) => ({ doneMs: at + (at > 18_000 ? 500 : 1) }), { faults: [killAt(18_000)] });
  expect(['over 10s', 'under 10s', 'over 1s'].flatMap((recovery) => verdicts({ recovery }, found))).toEqual([
    'inconclusive',
    'inconclusive',
    'pass',
  ]);
});

test('an undetected fault counts as slow detection only with a detector and a long enough silence', () => {
  const found = { load: null, faults: [killAt(0, { nodes: ['a'] })], events: [], endedAtMs: 9_000, hasDetector: true };
  expect(reasons({ detection: 'over 5s' }, found)).toEqual([['pass', 'not-noticed']]);
  expect(reasons({ detection: 'over 5s' }, { ...found, endedAtMs: 100 })).toEqual([
    ['inconclusive', 'silence-too-short'],
  ]);
  expect(reasons({ detection: 'over 5s' }, { ...found, hasDetector: false })).toEqual([
    ['inconclusive', 'no-detector'],
  ]);
});

test('generator lag voids a latency and says why, but not an error count', () => {
  const withLag = (server: VirtualServer) => {
    const load = runVirtually({ durationMs: 20_000 }, server, () => 30) as unknown as LoadRun;
    return findings(healthy, { load, faults: [killAt(5_000)] });
  };
  const failing = withLag((at) => ({ doneMs: at + 1, ...(at >= 5_000 && at < 9_000 && { error: 'status-500' }) }));
  expect(verdicts({ p95: 'under 1s', errors: 'under 0.5%', recovery: 'under 2s' }, failing)).toEqual([
    'fail',
    'fail',
    'fail',
  ]);
  const slow = lines({ p50: 'under 10ms', 'closed-loop-p90': 'over 0.1ms', recovery: 'under 2s' }, withLag(standing));
  expect(slow).toEqual(Array(3).fill(expect.stringMatching(/^invalid: .*, but the load generator lagged.*p99 \d/)));
  expect(verdicts({ p95: 'under 10ms' }, withLag(standing))).toEqual(['fail']);
  expect(verdicts({ p95: 'over 1s' }, withLag(standing))).toEqual(['pass']);
});

test.each([0, '0', '0%', '0 %', 'at most 0%', 'none'])('errors: %j allows no failed request', (errors) => {
  expect(lines({ errors }, findings(healthy))).toEqual([expect.stringMatching(/^pass: no errors: 0 %/)]);
  const once = findings((at) => ({ doneMs: at + 1, ...(at >= 5_000 && at < 5_010 && { error: 'reset' }) }));
  expect(verdicts({ errors }, once)).toEqual(['fail']);
});

test('an error limit does not pass on requests that were resent', () => {
  const load = findings(healthy).load ?? expect.fail('no load');
  const seconds = load.seconds.map((row) => (row.second === 5 ? { ...row, resent: 3 } : row));
  const found = findings(healthy, { load: { ...load, seconds } });
  expect(reasons({ errors: 0 }, found)).toEqual([['inconclusive', 'resent']]);
  expect(reasons({ errors: 'under 1%' }, found)).toEqual([['pass', null]]);
});
