/** The rate of writes whose work drains slowly, and what a run says while it waits. */
import { expect, test } from 'vitest';
import type { RecordedEvent } from '../recording/events.ts';
import { replay } from '../result/build-report.ts';
import { checksOf } from '../result/report.ts';
import { CALM, kindsIn, shop } from '../simulator/cases.testing.ts';
import type { ProjectModel } from '../simulator/model.testing.ts';
import { needlessRepairs, simulate, type SimulationOptions } from '../simulator/simulate.testing.ts';
import { inBursts, signups } from '../simulator/slow-worker.testing.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

const SLOW = { tags: ['slow'] };

/** Kills the worker, unless the options say otherwise. `waits` has each wait that the progress showed, and when. */
function run(model: ProjectModel, { intercept = (inputs) => inputs, ...options }: SimulationOptions = {}) {
  const waits: { text: string; atMs: number }[] = [];
  let [version, longestQueue] = ['', 0];
  const simulation = simulate(model, {
    faults: ['kill'],
    only: ['worker'],
    ...options,
    intercept(inputs, world, runner) {
      for (const { overdue, waitsFor } of runner.version === version ? [] : (runner.progress().waits ?? []))
        waits.push({ text: joinMessages([overdue ?? [], waitsFor].flat()), atMs: world.clock.nowMs });
      version = runner.version;
      if (model.services['queue']) longestQueue = Math.max(longestQueue, world.stores.rowsOf('queue', 'jobs').length);
      return intercept(inputs, world, runner);
    },
  });
  const states = checksOf(simulation.report).map(({ cell }) => cell.state);
  return { ...simulation, waits, longestQueue, states, repairs: needlessRepairs(simulation.events) };
}

const intervalsIn = (events: readonly RecordedEvent[]): number[] =>
  events.flatMap((event) => (event.type === 'paced' ? (event.writeIntervalMs ?? []) : []));

test.each([3, 1.25])('writes are sent no faster than a worker that stores %i a second', SLOW, (jobsPerSecond) => {
  const { report, events, states, repairs, longestQueue } = run(signups({ jobsPerSecond }));
  expect([states, repairs, report.leftWorking]).toEqual([['fine'], [], true]);
  expect(Math.min(...intervalsIn(events))).toBeGreaterThan(1_000 / jobsPerSecond);
  expect(longestQueue).toBeLessThan(60);
  expect(report.notes.map(englishText)).toContainEqual(expect.stringMatching(/^Writes reach db: members at only/));
  expect(replay(events)).toEqual(report);
});

test('a slow worker that acknowledges its jobs first still loses them', SLOW, () => {
  const { report } = run(signups({ jobsPerSecond: 3, consumer: { acknowledges: 'first' } }));
  expect(kindsIn(report)).toEqual(['lost-work']);
});

test.each([
  ['is quick', signups()],
  ['takes long for each job, but many at once', signups({ jobMs: 7_000 })],
])('writes keep their rate for a worker that %s', SLOW, (_, model) => {
  expect(intervalsIn(run(model, { faults: ['slow'], only: ['api'] }).events)).toEqual([]);
});

test('a worker whose throughput falls under a backlog is left to drain it', SLOW, () => {
  const { report, events, states, repairs } = run(signups(), { intercept: inBursts(30, 12_000) });
  expect([states, repairs, report.leftWorking]).toEqual([['fine'], [], true]);
  expect(Math.max(...intervalsIn(events))).toBeGreaterThan(12_000 / 30);
});

test('a check says what it waits for once it has taken three times its estimate', () => {
  const options = { faults: ['stop'], only: [] } satisfies SimulationOptions;
  const { waits, events } = run(shop({ api: { migratesMs: 100_000 } })(CALM), options);
  expect(waits[0]?.text).toBe('stop: api takes longer than the estimated 8.0 s; waiting for api to recover');
  expect((waits[0]?.atMs ?? 0) - (events.find(({ type }) => type === 'trial')?.atMs ?? 0)).toBeLessThan(25_000);
  expect(run(shop({})(CALM), options).waits).toEqual([]);
});

test.each([
  ['ends', 0, undefined],
  ['names the service that is still starting', 100_000, expect.stringMatching(/^waiting for .*api/)],
])('within 20 s, a stopped run %s', (_, migratesMs, text) => {
  let stoppedMs = Infinity;
  const { waits, events } = run(shop({ api: { migratesMs } })(CALM), {
    faults: ['stop'],
    only: [],
    intercept(inputs, { clock }, { assessment }) {
      if (assessment.timeline.exits.length > 0) stoppedMs = Math.min(stoppedMs, clock.nowMs);
      return stoppedMs === Infinity ? inputs : [...inputs, { type: 'interrupt', by: 'stop' }];
    },
  });
  expect(waits[0]?.text).toEqual(text);
  expect((waits[0]?.atMs ?? events.at(-1)?.atMs ?? Infinity) - stoppedMs).toBeLessThan(20_000);
});

test('a run that is stopped while the backlog of its observation drains does not wait for it', () => {
  let stoppedMs = Infinity;
  const { events } = run(signups({ jobsPerSecond: 1.25 }), {
    isTemporary: true,
    intercept(inputs, { clock }, { assessment }) {
      if (assessment.plan !== null) stoppedMs = Math.min(stoppedMs, clock.nowMs + 3_000);
      return clock.nowMs < stoppedMs ? inputs : [...inputs, { type: 'interrupt', by: 'stop' }];
    },
  });
  expect((events.at(-1)?.atMs ?? Infinity) - stoppedMs).toBeLessThan(20_000);
});
