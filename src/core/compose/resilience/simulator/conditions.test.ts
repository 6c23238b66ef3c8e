/**
 * The verdicts against simulated callers, under conditions that make the truth hard to see.
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import { coverageOf } from '../result/coverage.ts';
import { CONTROLS, DEFECTS } from './all-cases.testing.ts';
import { CALM, kindsIn, shop } from './cases.testing.ts';
import { flaky, MIGRATIONS_MS, overloaded } from './conditions.testing.ts';
import { needlessRepairs, simulate } from './simulate.testing.ts';

describe.each([
  ['on an overloaded machine', overloaded],
  ['with requests that fail anyway', flaky],
])('%s', (_, condition) => {
  test.each(CONTROLS)('a caller that $name has no weak spot, and is not restarted', ({ model, faults }) => {
    const { report, events } = simulate(condition(model(CALM)), { faults });
    expect([kindsIn(report), needlessRepairs(events)]).toEqual([[], []]);
    expect(report).toMatchObject({ end: 'complete', leftWorking: true });
    expect(coverageOf(report).inconclusive).toBeLessThanOrEqual(1);
  });

  test.each(DEFECTS)('a caller that $name does not pass', ({ model, faults, kinds }) => {
    const { report } = simulate(condition(model(CALM)), { faults });
    const isUndecided = kindsIn(report).length === 0 && coverageOf(report).inconclusive > 0;
    expect(kindsIn(report)).toEqual(isUndecided ? [] : kinds);
  });
});

test('a service that is slow after its start is left alone, and works only once it listens', () => {
  const { report, events } = simulate(overloaded(shop()(CALM)), { faults: ['start', 'restarted'] });
  expect([kindsIn(report), needlessRepairs(events), coverageOf(report).inconclusive]).toEqual([[], [], 0]);
  const worksAfter = report.services?.[0]?.cells[0]?.ruledOut?.['fails-at-start']?.values?.['time'];
  expect(1_000 * Number.parseFloat(String(worksAfter))).toBeGreaterThan(MIGRATIONS_MS);
});

test.each([20_000, 44_000, 48_000, 52_000, 70_000])(
  'a service that listens %i ms after its migrations begin is neither accused nor restarted',
  (migratesMs) => {
    const { report, events } = simulate(shop({ api: { migratesMs } })(CALM), { faults: ['stop', 'start'] });
    expect([kindsIn(report), needlessRepairs(events), coverageOf(report).inconclusive]).toEqual([[], [], 0]);
  },
);

test.each([
  ['waits', []],
  ['exits', []],
  ['idles', ['fails-at-start']],
] as const)(
  'a service that loads for 40 s on a starved machine, and then %s, has the weak spots %j',
  (atStart, kinds) => {
    const { report, events } = simulate(
      shop({ api: { loadsMs: 40_000, migratesMs: 12_000, atStart, restart: 'always' } })(CALM),
      {
        faults: ['start'],
        intercept: (inputs, { clock }) => [...inputs, { type: 'pressure', atMs: clock.nowMs, load: 40, cores: 2 }],
      },
    );
    expect([kindsIn(report), needlessRepairs(events).length, coverageOf(report).inconclusive]).toEqual([
      kinds,
      kinds.length,
      0,
    ]);
  },
);

test('a tight timeout on a rare path is found among requests that overlap, and that fail anyway', () => {
  const model = shop({ read: { rarely: { every: 12, timeoutMs: 150 } } })({ ...CALM, workMs: 250 });
  expect(kindsIn(simulate(flaky(model), { faults: ['slow'], seed: 13 }).report)).toEqual(['fails-when-slow']);
});
