/**
 * The runner's decisions, against simulated projects.
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import { edgeText } from '../edge.ts';
import type { FaultName } from '../recording/events.ts';
import { describeCell } from '../claims/cell.ts';
import { fixesOf, mergeReports, withFixes } from '../result/comparison.ts';
import { coverageOf } from '../result/coverage.ts';
import { fixLine } from '../formats/heading.ts';
import { checksOf, isDataUntested, weaknessesOf, type ResilienceReport } from '../result/report.ts';
import { joinMessages } from '../texts/texts.ts';
import { gateway, kindsIn, shop, worker } from '../simulator/cases.testing.ts';
import { simulate, type SimulationOptions } from '../simulator/simulate.testing.ts';
import type { Input } from './runner.ts';

const PACE = { everyMs: 350, workMs: 20, timeoutMs: 1_500 };
const run = (changes: Parameters<typeof shop>[0], faults: FaultName[], options: SimulationOptions = {}) =>
  simulate(shop(changes)(PACE), { faults, ...options });
const textsOf = (report: ResilienceReport): string[] =>
  checksOf(report).map(({ cell }) => `${cell.state}: ${joinMessages(describeCell(cell))}`);

test.each([
  ['ignores', 1, /^weak: ignores the stop signal/],
  ['lingers', 2, /^weak: does not exit/],
  ['lingers-once', 2, /^fine: .*in one of two attempts it stopped listening, but was killed after 10 s/],
] as const)('a service that %s at the signal is stopped %i times', (onStop, stops, text) => {
  const { report, events } = run({ api: { onStop } }, ['stop']);
  expect(events.filter(({ type }) => type === 'trial')).toHaveLength(stops);
  expect(textsOf(report)).toEqual([expect.stringMatching(text)]);
});

test('the estimate allows for a large service that starts slowly, and for a page with many queries', () => {
  const model = shop({ reads: 50, api: { loadsMs: 15_000 } })(PACE);
  const memory: Input = { type: 'memory', service: 'api', bytes: 170e6 };
  const ratioWith = (extra: Input[]): number => {
    const { report, estimateMs } = simulate(model, {
      faults: ['slow', 'stop', 'start'],
      intercept: (inputs) => [...inputs, ...extra],
    });
    return estimateMs / report.tookMs;
  };
  expect(Math.abs(ratioWith([memory]) - 1)).toBeLessThan(0.25);
  expect(ratioWith([])).toBeLessThan(0.75);
});

test.each([
  ['just after its callee has started is to that callee’s new address', 0, []],
  ['at another time is to a third party', 6_000, ['external']],
])('a first call to an unknown address %s', (_, afterMs, reasons) => {
  let dueMs: number | undefined;
  const { report } = run({}, ['restarted', 'slow'], {
    intercept(inputs, { clock }, { assessment: { timeline } }) {
      if (timeline.starts.length === 2) dueMs ??= clock.nowMs + afterMs;
      if (dueMs !== clock.nowMs) return inputs;
      const known = [...timeline.connections.values()].find(({ to }) => to === 'db') ?? expect.unreachable();
      return [
        ...inputs,
        { type: 'connection', atMs: dueMs, connection: { ...known, to: '(outside)', hasFailed: false } },
      ];
    },
  });
  expect(report.untested?.map(({ reason }) => reason)).toEqual(reasons);
});

/** Adds inputs once, as soon as the first fault is in force. */
function duringFault(extra: (atMs: number) => Input[]): SimulationOptions {
  let isDone = false;
  return {
    intercept(inputs, { faults, clock }) {
      if (isDone || faults.size === 0) return inputs;
      isDone = true;
      return [...inputs, ...extra(clock.nowMs)];
    },
  };
}

test('a sound project is restarted only by the faults that restart it', () => {
  const { events } = run({}, ['slow', 'hung', 'refused', 'cut']);
  expect(events.filter(({ type }) => type === 'repair' || type === 'exited')).toEqual([]);
});

test('a repair is noted with its reason, and spares the database', () => {
  const { report } = run({ api: { givesUpAfter: 2 } }, ['refused']);
  expect(joinMessages(report.notes.filter((note) => !isDataUntested(note)))).toBe(
    'Orrery restarted api once, because it did not recover from a fault',
  );
});

test.each([
  [100_000, false],
  [1_000_000, true],
])('a service that takes %i ms to listen after its stop is restarted again: %s', (migratesMs, isRepaired) => {
  const { report, events } = run({ api: { migratesMs } }, ['stop']);
  expect([events.some(({ type }) => type === 'repair'), report.leftWorking]).toEqual([isRepaired, !isRepaired]);
});

test('a service whose requests succeed without their calls is not restarted', () => {
  const intercept: SimulationOptions['intercept'] = (inputs, _, { assessment }) =>
    inputs.map((input) =>
      input.type === 'calls' && assessment.normal !== null
        ? { ...input, calls: input.calls.filter(({ to }) => to !== 'db') }
        : input,
    );
  const { report, events } = run({}, ['slow'], { intercept });
  expect([events.filter(({ type }) => type === 'repair'), report.end]).toEqual([[], 'complete']);
  expect(joinMessages(report.notes.filter((note) => !isDataUntested(note)))).toMatch(
    /^Traffic on api → db was not as before the faults/,
  );
});

test('a start that is not repeated without names, because the program is unknown, says so and shows no fix', () => {
  const startOf = (dependsOn: string[]) => {
    const intercept: SimulationOptions['intercept'] = (inputs) =>
      inputs.map((input) =>
        input.type === 'service' ? { ...input, service: { ...input.service, dependsOn } } : input,
      );
    return run({}, ['start'], { intercept }).report.services?.[0]?.cells[0];
  };
  const others = ['no-recovery', 'misleading-status'];
  expect(startOf([])).toMatchObject({ state: 'fine', held: others, unseen: [{ kind: 'fails-at-start' }] });
  expect(startOf(['db'])).toMatchObject({ state: 'fine', held: others.toSpliced(1, 0, 'fails-at-start') });
});

test('only a connection that is kept open meets the long outage, and the report gives its length', () => {
  expect(textsOf(run({}, ['refused']).report)).toEqual([expect.stringMatching(/; outage of 31 s/)]);
  const { report } = simulate(worker({})(PACE), { faults: ['refused'] });
  expect(textsOf(report)).toEqual([expect.stringMatching(/; outage of \d\.\d s/)]);
});

test('a pass states its basis', () => {
  expect(textsOf(run({}, ['slow']).report)).toEqual([expect.stringMatching(/^slower: .*0 of \d\d requests failed$/)]);
});

test('a fault that is not in force gives no verdict', () => {
  const intercept: SimulationOptions['intercept'] = (inputs, { faults }) => {
    faults.set = () => faults;
    return inputs;
  };
  const { report } = run({}, ['slow', 'hung', 'refused', 'cut'], { intercept });
  const bypassed = 'unclear: the fault was not in force: requests passed unaffected';
  expect(textsOf(report)).toEqual([bypassed, bypassed, bypassed, 'unclear: no request used the connection']);
});

test('a check that passes on its repeat says so', () => {
  const { report } = run(
    {},
    ['refused'],
    duringFault((atMs) => [{ type: 'gap', atMs, service: 'db' }]),
  );
  expect(textsOf(report)).toEqual([
    expect.stringMatching(
      /^broken: .*the first attempt was inconclusive; the traffic of db was not captured completely$/,
    ),
  ]);
});

test('a repeat that passes does not outweigh a failure in the first attempt', () => {
  const failure = (atMs: number): Input[] => {
    const call = {
      id: -1,
      from: '(outside)',
      to: 'api',
      port: 8_000,
      seenBy: 'callee',
      protocol: 'http',
      command: 'GET /',
    } as const;
    return [
      {
        type: 'calls',
        atMs,
        lost: [],
        calls: [{ ...call, outcome: 'error', status: 500, callerPort: 1, startMs: atMs + 900, endMs: atMs + 950 }],
      },
    ];
  };
  const [cell] = run({}, ['slow'], duringFault(failure)).report.rows[0]?.cells ?? [];
  expect(cell).toMatchObject({
    state: 'unclear',
    said: [{ text: 'resilience.said.one-failed' }],
    otherAttempts: [{ state: 'slower' }],
  });
});

test('on a starved machine, an apparent backoff is inconclusive', () => {
  const intercept: SimulationOptions['intercept'] = (inputs, { clock }) => [
    ...inputs,
    { type: 'pressure', atMs: clock.nowMs, load: 40, cores: 2 },
  ];
  const { report } = run({ read: { attempts: 8, backoffMs: 100 } }, ['refused'], { intercept });
  expect(textsOf(report)).toEqual(['unclear: the machine was too busy to measure the backoff']);
});

test('a crash after the check has ended still belongs to it', () => {
  let hasCrashed = false;
  const intercept: SimulationOptions['intercept'] = (inputs, world, { assessment }) => {
    if (assessment.version === 0 || hasCrashed) return inputs;
    hasCrashed = true;
    world.exit('api', 1, false);
    return [...inputs, ...world.inbox.splice(0)];
  };
  expect(kindsIn(run({}, ['refused'], { intercept }).report)).toEqual(['caller-ends']);
});

test('the timeout of a caller that it crashes is that of the oldest call', () => {
  const crash = { onError: 'crash' } as const;
  const { report } = run({ read: crash, write: crash, api: { restart: 'always' } }, ['hung']);
  expect([kindsIn(report), report.rows[0]?.cells[0]?.patience?.givesUpAfterMs]).toEqual([
    ['crashes'],
    expect.closeTo(1_500, 0),
  ]);
});

test('a stopped run heals its fault, and gives that check no verdict', () => {
  const { report, world } = run(
    {},
    ['hung'],
    duringFault(() => [{ type: 'interrupt', by: 'stop' }]),
  );
  expect(report).toMatchObject({ end: 'stopped', leftWorking: true, rows: [{ cells: [] }] });
  expect(world.faults.size).toBe(0);
});

test('a caller that never reconnects is waited for in full only once', () => {
  const faults: FaultName[] = ['hung', 'refused', 'cut', 'restarted'];
  const [sound, weak] = [run({}, faults).report, run({ api: { givesUpAfter: 2 } }, faults).report];
  expect(kindsIn(weak)).toEqual(['no-recovery']);
  expect(weak.tookMs - sound.tookMs).toBeLessThan(2 * 35_000);
});

test('a retest says what was fixed, and keeps the other results', () => {
  const before = run({ read: { timeoutMs: Infinity, onError: 'not-found' } }, ['hung', 'refused']).report;
  const retest = (timeoutMs: number) => withFixes(before, run({ read: { timeoutMs } }, ['hung']).report);
  expect(fixesOf(retest(Infinity))).toEqual([]);
  expect(fixesOf(retest(1_500)).map(fixLine)).toEqual([
    'Fixed: api → db, hung: times out after 1.5 s (was: no timeout).',
  ]);
  expect(kindsIn(mergeReports(before, retest(1_500)))).toEqual(['misleading-status']);
});

describe('20 services behind a gateway', () => {
  const defects = {
    'search search-db': { timeoutMs: Infinity },
    'cart cache': { onError: 'fail' },
    'user user-helper': { attempts: 30 },
    'order-helper order-db': { onError: 'crash' },
    'gateway review': { onError: 'not-found' },
    'stock stock-db': { timeoutMs: 150 },
  } as const;
  const found = (report: ResilienceReport): string[] =>
    weaknessesOf(report)
      .map(({ edge, kind }) => `${edgeText(edge)} ${kind}`)
      .toSorted();

  test('take under ten minutes, as estimated', () => {
    const { report, estimateMs } = simulate(gateway());
    expect([report.rows.length, found(report), coverageOf(report).inconclusive]).toEqual([30, [], 0]);
    expect(report.tookMs).toBeLessThan(600_000);
    expect(Math.abs(estimateMs / report.tookMs - 1)).toBeLessThan(0.25);
  });

  test('have the same weak spots whether faults are injected together or in turn', () => {
    const faults: FaultName[] = ['slow', 'hung', 'refused'];
    const [together, inTurn] = [false, true].map((isSerial) =>
      found(simulate(gateway(defects), { faults, isSerial }).report),
    );
    expect(together).toEqual(inTurn);
    expect(together).toEqual(
      expect.arrayContaining([
        'search → search-db no-timeout',
        'cart → cache cache-needed',
        'user → user-helper retry-storm',
        'order-helper → order-db caller-ends',
        'gateway → review misleading-status',
        'stock → stock-db fails-when-slow',
      ]),
    );
  });
});
