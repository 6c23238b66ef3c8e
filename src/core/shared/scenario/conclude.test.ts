/** Each case removes one piece of evidence from a passing run. */
import { expect, test } from 'vitest';
import type { GuaranteeResult } from '../guarantees/guarantee-result.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { LoadRun } from '../load/load-run.ts';
import { runVirtually } from '../load/virtual-run.testing.ts';
import { conclude, injectedFaultsOf, type RunRecord } from './conclude.ts';
import { readScenario } from './read-scenario.ts';
import { describeCoverage, describeActual } from './result-text.ts';
import { overallVerdict } from './scenario-result.ts';

const scenario = readScenario(
  `name: x
load: { duration: 10s }
steps: [{ at: 2s, fault: { kind: partition, between: a, and: b, for: 5s } }]
expect: { errors: under 5%, guarantees: [{ name: y, kind: orrery-store }] }`,
  'test.yaml',
);
const event = (atMs: number, body: object) => ({ atMs, body: { fault: 'f', ...body } }) as unknown as JournalEvent;
const passed = (found: number, of: number) => ({
  subject: 'a→b',
  quantity: 'passed',
  asked: 0,
  found,
  ok: found === 0,
  of,
});
const faultEvents = (measures: object[], end: object | null = { reason: 'expired' }): JournalEvent[] => [
  event(2_000, { type: 'fault-asked' }),
  event(3_000, { type: 'fault-measured', phase: 'whole', measures }),
  ...(end === null ? [] : [event(7_000, { type: 'fault-ended', ...end })]),
];
const kept = (firstWriteAtMs: number): GuaranteeResult => ({
  name: 'y',
  verdict: 'kept',
  reason: 'agree',
  violation: null,
  counts: { acknowledged: 4, lost: 0, unknown: 0, violations: 0 },
  operations: 9,
  unknownOutcomes: 0,
  coverage: { writes: 4, reads: 5, keys: 1, keysReadAtEnd: 1, firstWriteAtMs },
});
const RUN: RunRecord = {
  steps: new Map([[0, { atMs: 2_000, runMs: 2_000, fault: 'f' }]]),
  events: faultEvents([passed(0, 20)]),
  load: {
    ...runVirtually({ durationMs: 10_000 }, (at) => ({ doneMs: at + 1 })),
    summary: { offered: 1_000 },
  } as unknown as LoadRun,
  guarantees: [kept(0)],
  halt: null,
  unrecovered: [],
  endedAtMs: 10_000,
};

test('a run with all its evidence passes, and states its coverage', () => {
  const { judged, coverage } = conclude(scenario, RUN);
  expect(overallVerdict(judged)).toBe('pass');
  expect(describeCoverage(coverage)).toBe(
    '2 of 2 checks decided; 1 of 1 faults confirmed; 1000 requests; 4 acknowledged writes',
  );
});

test('a limit on the load does not pass if a fault took effect too late for it', () => {
  const reasonWith = (step: string, events: JournalEvent[], expected = 'errors: under 5%') => {
    const text = `name: x\nload: { duration: 10s }\nsteps: [{ at: 2s, ${step} }]\nexpect: { ${expected} }`;
    return conclude(readScenario(text, 'test.yaml'), { ...RUN, guarantees: [], events }).judged.map(
      ({ verdict, reason }) => reason ?? verdict,
    );
  };
  const [, ...confirmation] = faultEvents([passed(0, 20)]);
  const stoppedAt = (atMs: number) => [
    event(2_000, { type: 'fault-asked', endsAtMs: null, spec: { kind: 'stop', nodes: ['a'] } }),
    { atMs, body: { type: 'node-exited', node: 'a', atMs } } as JournalEvent,
    ...confirmation,
  ];
  const stop = 'fault: { kind: stop, nodes: a }';
  expect([6_000, 12_000].flatMap((atMs) => reasonWith(stop, stoppedAt(atMs)))).toEqual(['pass', 'fault-late']);

  const partition = 'fault: { kind: partition, between: a, and: b, for: 4s }';
  const range = 'during: [{ from: 2s, to: 6s, errors: under 5% }]';
  const appliedAt = (atMs: number) => [event(atMs, { type: 'fault-asked' }), ...confirmation];
  expect([3_000, 5_000].flatMap((atMs) => reasonWith(partition, appliedAt(atMs), range))).toEqual([
    'pass',
    'fault-late',
  ]);
});

test('a timed heal that cuts a late fault short leaves the load limit inconclusive', () => {
  const [, measured] = faultEvents([passed(0, 20)]);
  const reasonIfAppliedAt = (atMs: number) => {
    const events = [
      event(atMs, { type: 'fault-asked' }),
      measured,
      event(5_000, { type: 'fault-ended', reason: 'expired' }),
    ];
    return conclude(scenario, { ...RUN, events: events as JournalEvent[] }).judged[0]?.reason;
  };
  expect([2_000, 4_900].map(reasonIfAppliedAt)).toEqual([null, 'fault-late']);
});

test('the preparation of a fault does not count as recovery time', () => {
  const [fault] = injectedFaultsOf(scenario, RUN.steps, [event(3_500, { type: 'fault-asked' })]);
  expect(fault).toMatchObject({ atMs: 3_500, runMs: 3_500 });
});

test.each([
  ['was never measured', faultEvents([]), 'its effect was not measured'],
  ['met no traffic', faultEvents([passed(0, 0)]), 'its effect was not measured'],
  ['let packets through', faultEvents([passed(0, 20), passed(5, 20)]), 'its effect was not measured'],
  [
    'dropped far fewer packets than requested',
    faultEvents([{ subject: 'a→b', quantity: 'loss', asked: 0.5, found: 0.01, ok: false, of: 1_000 }]),
    'its effect was not measured',
  ],
  [
    'had the right size in only one direction',
    faultEvents([
      { subject: 'a→b', quantity: 'loss', asked: 0.5, found: 0.5, ok: true, of: 1_000 },
      { subject: 'b→a', quantity: 'loss', asked: 0.5, found: 0.01, ok: false, of: 1_000 },
    ]),
    'its effect was not measured',
  ],
  ['was healed by the user', faultEvents([passed(0, 20)], { reason: 'healed' }), 'ended from outside'],
  ['vanished with its system', faultEvents([passed(0, 20)], null), 'ended from outside'],
  ['failed', faultEvents([passed(0, 20)], { reason: 'failed', why: 'no tap' }), 'the fault failed: no tap'],
])('nothing passes when the fault %s', (_, events, reason) => {
  const { judged, guarantees, coverage } = conclude(scenario, { ...RUN, events });
  expect(judged.map(({ verdict }) => verdict)).toEqual(['inconclusive', 'inconclusive', 'inconclusive']);
  expect(judged.map(describeActual)[0]).toContain(reason);
  expect(guarantees).toMatchObject([{ verdict: 'unknown' }]);
  expect(coverage).toMatchObject({ checksDecided: 0, faultsConfirmed: 0 });
});

test.each([
  [{ unrecovered: ['a'] }, 'a did not become ready again'],
  [{ guarantees: [kept(8_000)] }, 'No write was acknowledged before the fault of step 1 ended'],
])('a guarantee is inconclusive with %j', (change, reason) => {
  const { judged, guarantees } = conclude(scenario, { ...RUN, ...change });
  expect(overallVerdict(judged)).toBe('inconclusive');
  expect(guarantees).toMatchObject([{ verdict: 'unknown', reason: expect.stringContaining(reason) }]);
});

test('a heal step without a time counts when it ran, which may be after the load', () => {
  const healing = readScenario(
    `name: x
load: { duration: 10s }
steps: [{ at: 2s, fault: { kind: partition, between: a, and: b, for: 60s } }, { heal: all }]
expect: { errors: under 5% }`,
    'test.yaml',
  );
  const resultIfHealedAt = (runMs: number) =>
    conclude(healing, { ...RUN, guarantees: [], steps: new Map([...RUN.steps, [1, { atMs: runMs, runMs }]]) }).judged;
  expect(resultIfHealedAt(7_000)).toMatchObject([{ verdict: 'pass' }]);
  expect(resultIfHealedAt(30_000)).toMatchObject([{ verdict: 'inconclusive', reason: 'load-too-short' }]);
});

test('measurements from a halted run do not pass', () => {
  const [errors] = conclude(scenario, { ...RUN, halt: 'failure' }).judged;
  expect(errors).toMatchObject({ verdict: 'inconclusive', reason: 'cut-short' });
});

test('a scenario without expectations is inconclusive', () => {
  const empty = readScenario('name: x\nsteps: [{ kill: a }]', 'test.yaml');
  const { judged } = conclude(empty, { ...RUN, load: null, guarantees: [] });
  expect(judged).toMatchObject([{ verdict: 'inconclusive', reason: 'nothing-expected' }]);
});

test.each([
  [{ reason: 'expired' }, 'fail'],
  [{ reason: 'healed' }, 'inconclusive'],
])('an undetected pause of 5 s that took 1.5 s to prepare, ended as %j: %s', (end, verdict) => {
  const text = `name: x
steps: [{ at: 2s, fault: { kind: pause, nodes: a, for: 5s } }]
expect: { detection: under 5s }`;
  const endMs = end.reason === 'expired' ? 8_500 : 6_000;
  const events = [event(3_500, { type: 'fault-asked' }), event(endMs, { type: 'fault-ended', ...end })];
  const { judged } = conclude(readScenario(text, 'test.yaml'), { ...RUN, guarantees: [], events });
  expect(judged.at(-1)).toMatchObject({ expected: { figure: 'detection' }, verdict });
});

test.each([
  [1_000, 1_500, 'inconclusive: it was violated only before the first fault'],
  [1_000, 4_000, 'pass: Also violated before the first fault. stale'],
  [3_000, 4_000, 'pass: stale'],
])(
  'a guarantee under broken that is violated from %i to %i ms, with a fault at 2 s',
  (atMs, lastViolationAtMs, line) => {
    const expectation = { ...scenario.expect, guarantees: [], broken: scenario.expect.guarantees };
    const violation = { atMs, key: 'k', sentence: 'stale', operations: [] };
    const result: GuaranteeResult = { ...kept(0), verdict: 'broken', reason: 'stale', violation, lastViolationAtMs };
    const { judged } = conclude({ ...scenario, expect: expectation }, { ...RUN, guarantees: [result] });
    expect(judged.map((check) => `${check.verdict}: ${describeActual(check)}`).at(-1)).toBe(line);
  },
);

test.each([
  ['web→(outside):443', 'web:8000/', 'inconclusive'],
  ['(outside)→web:8000', 'http://localhost:3000/', 'inconclusive'],
  ['(outside)→web:9000', 'web:8000/', 'inconclusive'],
  ['(outside)→web:8000', 'web:8000?page=1', 'pass'],
  ['(outside)→web:8000', 'http://localhost:32000/', 'pass'],
])('a fault on everyone that left out %s, with a load on %s: %s', (subject, target, verdict) => {
  const text = `name: x
open: { project: . }
load: { target: '${target}', duration: 10s }
steps: [{ at: 2s, fault: { kind: link, from: web, hang: 100%, for: 5s } }]
expect: { errors: under 1% }`;
  const service = { service: 'web', ports: [{ container: 8000, host: 32_000 }] };
  const events = [
    event(0, { type: 'service-described', fault: undefined, node: 'web', service }),
    ...faultEvents([passed(0, 20), { subject, quantity: 'left-out', asked: null, found: 9, ok: null }]),
  ];
  const { judged } = conclude(readScenario(text, 'test.yaml'), { ...RUN, guarantees: [], events });
  expect(overallVerdict(judged)).toBe(verdict);
  expect(judged.map(describeActual).join().includes(`left out ${subject}`)).toBe(verdict === 'inconclusive');
});
