/**
 * Workers whose work stops for good, and workers that only look like that for a while.
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import type { FaultName } from '../recording/events.ts';
import { replay } from '../result/build-report.ts';
import { fixesOf, withFixes } from '../result/comparison.ts';
import { coverageOf } from '../result/coverage.ts';
import { checksOf, type ResilienceReport } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';
import { kindsIn } from './cases.testing.ts';
import type { Task } from './clock.testing.ts';
import type { ProjectModel, ServiceModel, Step } from './model.testing.ts';
import type { Process } from './process.testing.ts';
import { needlessRepairs, simulate, type SimulationOptions } from './simulate.testing.ts';
import type { World } from './world.testing.ts';

const call = (to: string, command: string): Step => ({ to, command, timeoutMs: 1_000 });
const [LOCK, UNLOCK, HEARTBEAT, TAKE] = ['SET', 'DEL', 'PUBLISH', 'RPOP'].map((name) => [call('redis', name)]) as [
  Step[],
  Step[],
  Step[],
  Step[],
];
const STORE = [call('db', 'INSERT results')];
const BUSY = { slowdown: 4, coldMs: 0, warmsUpMs: 1, addressLagMs: 0 };

/** What each process of the worker does once it has started. */
type Loop = (process: Process, world: World) => Task;
type Setup = SimulationOptions & { worker?: ServiceModel; isBusy?: boolean };

function run(loop: Loop, fault: FaultName, { worker, isBusy, intercept = (inputs) => inputs }: Setup = {}) {
  const model: ProjectModel = {
    services: {
      api: { routes: { 'POST /orders': [call('db', 'INSERT orders')] } },
      worker: { jobs: [{ everyMs: 2_000, steps: HEARTBEAT }], ...worker },
      db: { protocol: 'postgres' },
      redis: { protocol: 'redis' },
    },
    requests: [{ to: 'api', command: 'POST /orders', everyMs: 1_000 }],
    sendsWrites: true,
    ...(isBusy && { overload: BUSY }),
  };
  const looping = new Set<Process>();
  return simulate(model, {
    faults: [fault],
    only: [fault === 'refused' || fault === 'cut' ? 'worker -> redis' : 'worker'],
    intercept(inputs, world, runner) {
      const process = world.processes.get('worker');
      if (process?.isListening && !looping.has(process)) {
        looping.add(process);
        process.spawn(loop(process, world));
      }
      return intercept(inputs, world, runner);
    },
  });
}

/** Works under a lock, which outlives the process. */
function locking(expiresMs: number): Loop {
  let heldUntilMs = -Infinity;
  return function* (process, { clock }) {
    for (;;) {
      const isFree = (yield* process.work(LOCK)) && clock.nowMs >= heldUntilMs;
      if (isFree) heldUntilMs = clock.nowMs + expiresMs;
      yield* clock.sleep(800);
      if (isFree && (yield* process.work(STORE)) && (yield* process.work(UNLOCK))) heldUntilMs = -Infinity;
    }
  };
}

/** Takes one job at a time. After an error it pauses, and then works through one batch without asking for more. */
const consuming = ({ pauseMs = 500, batchMs = 0, jobMs = 300 } = {}): Loop =>
  function* (process, { clock }) {
    for (let hasBacklog = false; ; yield* clock.sleep(800)) {
      if (!(yield* process.work([...TAKE, ...STORE]))) {
        hasBacklog = true;
        yield* clock.sleep(pauseMs);
        continue;
      }
      for (const endMs = clock.nowMs + (hasBacklog ? batchMs : 0); clock.nowMs < endMs; yield* clock.sleep(jobMs))
        yield* process.work(STORE);
      hasBacklog = false;
    }
  };

const findingsIn = (report: ResilienceReport): string[] =>
  checksOf(report).flatMap(({ cell }) => cell.weaknesses.map(({ said }) => englishText(said)));

describe.each([
  ['a quiet', false],
  ['a busy', true],
])('on %s machine', (_, isBusy) => {
  test.each<[string, FaultName, Loop]>([
    ['whose lock never expires', 'stop', locking(Infinity)],
    ['whose lock never expires', 'refused', locking(Infinity)],
    ['whose loop ends at an error', 'refused', consuming({ pauseMs: Infinity })],
  ])('a worker %s does not recover from %s, and is restarted once', (__, fault, loop) => {
    const { report, events } = run(loop, fault, { isBusy });
    expect(findingsIn(report)).toEqual([expect.stringMatching(/^worker does not resume .*INSERT results \(db\)/)]);
    expect(needlessRepairs(events)).toEqual(['worker']);
  });

  test.each<[string, FaultName, Loop, ServiceModel?]>([
    ['whose lock expires after a minute', 'stop', locking(60_000)],
    ['that works through a long batch', 'refused', consuming({ batchMs: 90_000 })],
    ['that does so slowly', 'refused', consuming({ batchMs: 90_000, jobMs: 3_000 })],
    ['that does so without a heartbeat', 'refused', consuming({ batchMs: 90_000 }), { jobs: [] }],
  ])('a worker %s recovers from %s, and is left alone', (__, fault, loop, worker = {}) => {
    const { report, events } = run(loop, fault, { isBusy, worker });
    expect([findingsIn(report), needlessRepairs(events)]).toEqual([[], []]);
    expect(checksOf(report)[0]?.cell.held).toContain('no-recovery');
  });
});

test('a backlog that outlasts the wait is inconclusive', () => {
  const { report } = run(consuming({ batchMs: 140_000 }), 'refused');
  expect([kindsIn(report), coverageOf(report).inconclusive]).toEqual([[], 1]);
});

test('a worker that gets no more work is not accused', () => {
  const intercept: Setup['intercept'] = (inputs, { stores }, { assessment }) => {
    if (assessment.trialCount > 0) stores.paused.add(0);
    return inputs;
  };
  expect(kindsIn(run(consuming({ pauseMs: Infinity }), 'refused', { intercept }).report)).toEqual([]);
});

test('the finding survives a repair that does not help and an interruption, and an expiry fixes it', () => {
  const { report, events } = run(locking(Infinity), 'stop');
  const interrupted = replay(events.slice(0, events.findIndex(({ type }) => type === 'repair') + 1));
  expect([report.leftWorking, kindsIn(report), kindsIn(interrupted)]).toEqual([
    false,
    ['no-recovery'],
    ['no-recovery'],
  ]);
  expect(fixesOf(withFixes(report, run(locking(10_000), 'stop').report))).toHaveLength(1);
});

test.each([
  [2, [expect.stringMatching(/^Requests to web still fail/)]],
  [Infinity, []],
])('a service upstream that gives up after %d errors needs a repair: %j', (givesUpAfter, findings) => {
  const model: ProjectModel = {
    services: {
      web: { routes: { 'GET /': [call('api', 'GET /items')] }, givesUpAfter },
      api: { routes: { 'GET /items': [call('db', 'SELECT items')] } },
      db: { protocol: 'postgres' },
    },
    requests: [{ to: 'web', command: 'GET /', everyMs: 400 }],
  };
  expect(findingsIn(simulate(model, { faults: ['stop'], only: ['api -> db'] }).report)).toEqual(findings);
});

test.each([
  ['lingers', /^worker begins to stop after SIGTERM, but does not finish/],
  ['ignores', /^worker keeps running after SIGTERM/],
] as const)('a worker that %s at the signal gets its own cause', (onStop, cause) => {
  expect(findingsIn(run(consuming(), 'stop', { worker: { onStop } }).report)).toEqual([expect.stringMatching(cause)]);
});

test.each([
  [2_000, []],
  [Infinity, ['no-timeout']],
])(
  'behind a client that leaves after 1.8 s and retries, a timeout of %d ms has the weak spots %j',
  (timeoutMs, kinds) => {
    const model: ProjectModel = {
      services: {
        web: { routes: { 'GET /': [{ ...call('api', 'GET /items'), timeoutMs: 1_800, attempts: 2 }] } },
        api: { routes: { 'GET /items': [{ ...call('db', 'SELECT items'), timeoutMs }] } },
        db: { protocol: 'postgres' },
      },
      requests: [{ to: 'web', command: 'GET /', everyMs: 200 }],
    };
    const { report } = simulate(model, { faults: ['hung'], only: ['api -> db'] });
    expect([kindsIn(report), coverageOf(report).inconclusive]).toEqual([kinds, 0]);
  },
);
