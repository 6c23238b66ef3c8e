import { expect, test } from 'vitest';
import {
  connection,
  every,
  exited,
  factsOf,
  FAILED,
  FRONT,
  GAVE_UP,
  messages,
  poll,
  POLLS,
  query,
  REFUSED,
  refusedVisit,
  request,
  RESET,
  service,
  started,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { message } from '../message.ts';
import type { Call, FaultName } from '../recording/events.ts';
import type { CellState } from './cell.ts';
import { holds, inconclusive } from './claim.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { keyOf, type Row } from './result.testing.ts';
import { awaitedBy, combine, verdictOf, type Attempt } from './verdict.ts';

const verdict = (check: Check): Attempt => verdictOf(factsOf(check));

function summary(check: Check): string {
  const { cell, doubt, needsRestart } = verdict(check);
  const found = cell.state === 'weak' ? cell.weaknesses.map(({ kind }) => kind) : cell.said.map(keyOf);
  return `${cell.state}: ${[...found, ...(doubt ? ['in doubt'] : []), ...(needsRestart ? ['needs a restart'] : [])].join('; ')}`;
}

const WORKS = every(1_000, 6_000, 10_000, (atMs) => visit(atMs));
/** A refusal of 6 s, after which the caller works again. */
const refusal = (traffic: Traffic = [], more: Check = {}, status = 503): Check => ({
  traffic: [visit(0, 1, REFUSED, { status }), WORKS, traffic],
  faultMs: 6_000,
  afterMs: 4_000,
  ...more,
});
const misleading = (traffic: Traffic = [], more: Check = {}): Check => refusal(traffic, more, 404);
const gap = (atMs: number, name = 'db'): Traffic => ({ type: 'gap', atMs, service: name });
const repair = (atMs: number, name = 'api'): Traffic => ({ type: 'repair', atMs, service: name });
const FAILURE: Traffic = { type: 'trial-failed', atMs: 1, trial: 1, reason: message('resilience.said.unsettled') };
const REVIVED = service('api', { restart: 'always' }, 1);
const PASS = 'broken: said.fails(GET /); said.back(15 ms)';
const STORM = [request(1_000, 100, FAILED), every(10, 1_001, 1_090, (atMs) => query(atMs, 1, REFUSED))];
const RESETS = every(200, 0, 800, (atMs) => visit(atMs, 1, RESET, FAILED));
const stopsCalling = (during: Traffic, more: Check = {}): Check => ({
  traffic: [during, every(1_000, 6_000, 41_000, (atMs) => request(atMs, 1, FAILED))],
  faultMs: 6_000,
  afterMs: 35_000,
  ...more,
});
const proxied = (atMs: number, ofQuery: Partial<Call> = {}, status = 200) => [
  request(atMs, 40, { to: 'web', status }),
  visit(atMs + 5, 10, ofQuery, { from: 'web', status }),
];
/** Another fault shares the proxy in front of the caller. */
const behindProxy = (traffic: Traffic): Check => ({
  normal: usually((atMs) => proxied(atMs)),
  traffic,
  faultMs: 6_000,
  company: ['web'],
});
const KILLED = [exited(11_000, { isRequested: true, exitCode: 137 }), started(12_000)];

test.each<Row>([
  ['every claim holds', refusal(), PASS],
  ['a claim is violated', misleading(), 'weak: misleading-status'],
  ['too few requests met the fault', refusal([], { faultMs: 2_000 }), 'unclear: said.few; in doubt'],
  ['too few did, and one claim is violated', misleading([], { faultMs: 2_000 }), 'weak: misleading-status'],
  [
    'the capture has gaps',
    misleading([gap(0), gap(10_000, 'api'), gap(5, 'db')]),
    'unclear: said.gap(db, api); in doubt',
  ],
  ['it has them elsewhere, or at other times', refusal([gap(-1), gap(10_001), gap(5, 'other')]), PASS],
  ['it has one, and the caller exits', refusal([gap(5), exited(100)]), 'weak: caller-ends'],
  ['it has one, and the caller crashes', refusal([gap(5), REVIVED, exited(100)]), 'weak: crashes'],
  [
    'it has one, and the signal is ignored',
    { fault: 'stop', signalMs: 1_000, faultMs: 13_000, afterMs: 9_000, traffic: [gap(5), KILLED] },
    'weak: ignores-stop',
  ],
  [
    'it has one at one of two dependencies',
    {
      fault: 'stop',
      normal: [VISITS, service('cache'), usually((atMs) => poll(atMs + 500, 1, { to: 'cache' }))],
      traffic: gap(5, 'cache'),
    },
    'unclear: said.gap(cache); in doubt',
  ],
  [
    'it has one in the start without names',
    { fault: 'start', isFollowUp: true, signalMs: 0, afterMs: 0, traffic: [started(1), gap(5)] },
    'fine: ',
  ],
  [
    'it has one in the first start',
    { fault: 'start', signalMs: 0, afterMs: 0, traffic: [started(1), gap(5)] },
    'unclear: said.gap(db); in doubt',
  ],
  [
    'it has one in the second restart',
    { fault: 'restarted', isFollowUp: true, traffic: gap(5) },
    'unclear: said.gap(db); in doubt',
  ],
  ['the trial failed', misleading(FAILURE), 'unclear: said.unsettled; in doubt'],
  ['the trial failed, and the caller exits', refusal([FAILURE, exited(100)]), 'weak: caller-ends'],
  ['Orrery restarted the caller', refusal([repair(-1), repair(5), exited(100)]), 'unclear: said.disturbed; in doubt'],
  ['it restarted another service', refusal([repair(-1), repair(5, 'db')]), PASS],
  ['another fault shares the caller', misleading([], { company: ['api'] }), 'unclear: said.concurrent; in doubt'],
  ['it shares only the callee', misleading([], { company: ['db'] }), 'weak: misleading-status'],
  [
    'it shares the caller, which exits',
    refusal(exited(100), { company: ['api'] }),
    'unclear: said.concurrent; in doubt',
  ],
  [
    'it shares only the client of a caller that exits',
    refusal(exited(100), { company: [FRONT.from, 'db'] }),
    'weak: caller-ends',
  ],
  ['it may explain one of two violations', misleading(STORM, { company: ['api'] }), 'weak: retry-storm; in doubt'],
  ['the caller stops calling', stopsCalling(refusedVisit(0)), 'weak: no-recovery; needs a restart'],
  ['it does so because of a leak', stopsCalling(RESETS), 'weak: pool-leak; needs a restart'],
  ['it does so because it has exited', stopsCalling([RESETS, exited(900)]), 'weak: caller-ends'],
  ['it has exited, after a refusal', stopsCalling([refusedVisit(0), exited(900)]), 'weak: caller-ends'],
  ['it does so because it keeps crashing', stopsCalling([RESETS, REVIVED, exited(900)]), 'weak: crashes'],
  ['it keeps crashing, after a refusal', stopsCalling([refusedVisit(0), REVIVED, exited(900)]), 'weak: crashes'],
  [
    'it stays down after its start',
    { fault: 'start', signalMs: 0, afterMs: 0, traffic: [started(1), exited(9)] },
    'weak: fails-at-start; needs a restart',
  ],
  [
    'it drops a request at its stop',
    { fault: 'stop', signalMs: 9, afterMs: 0, traffic: [request(0, 50, FAILED), exited(99, { isRequested: true })] },
    'weak: drops-requests',
  ],
  [
    'one request fails under a delay',
    { fault: 'slow', traffic: visit(0, 210, {}, FAILED), faultMs: 2_000 },
    'unclear: said.one-failed(1); in doubt',
  ],
  [
    'one does so during a gap',
    { fault: 'slow', traffic: [visit(0, 210, {}, FAILED), gap(5)] },
    'unclear: said.gap(db); in doubt',
  ],
  [
    'a timeout comes before the impact',
    {
      fault: 'hung',
      traffic: [visit(0, 2_000, GAVE_UP, FAILED), every(1_000, 7_000, 11_000, (atMs) => visit(atMs))],
      faultMs: 7_000,
      afterMs: 4_000,
    },
    'broken: said.gives-up(2.0 s); said.fails(GET /)',
  ],
  ['a shared proxy may explain a status', behindProxy(proxied(0, REFUSED, 404)), 'unclear: said.concurrent; in doubt'],
  ['it cannot explain an exit', behindProxy(exited(100)), 'weak: caller-ends'],
  ['requests wait under a refusal', { traffic: request(0, Infinity), faultMs: 33_000 }, 'weak: no-timeout'],
  [
    'a job storms under a hang',
    { fault: 'hung', normal: POLLS, traffic: every(10, 0, 200, (atMs) => poll(atMs, 1, GAVE_UP)) },
    'weak: retry-storm',
  ],
  [
    'a health check passes under a hang',
    {
      fault: 'hung',
      traffic: [
        service('api', { hasHealthCheck: true }, 1),
        every(100, 0, 300, (atMs) => request(atMs, 9, FAILED)),
        { type: 'health', atMs: 9, trial: 1, results: { api: true } },
      ],
    },
    'weak: health-check-lies',
  ],
  [
    'requests fail under a delay',
    { fault: 'slow', traffic: [request(0, 9, FAILED), request(1, 9, FAILED)] },
    'weak: fails-when-slow',
  ],
])('%s', (_, check, expected) => {
  expect(summary(check)).toBe(expected);
});

test('a cell says what rules out each weak spot, and what could not be seen', () => {
  const { cell } = verdict(refusal());
  expect(cell).toMatchObject({ recoveredMs: 15, operations: [{ name: 'GET /' }], patience: { requests: 1 } });
  expect(Object.entries(cell.ruledOut ?? {}).map(([kind, basis]) => `${kind} ${keyOf(basis)}`)).toEqual([
    'no-recovery said.back(15 ms)',
  ]);
  expect(cell).not.toHaveProperty('unseen');
  const stop = verdict({
    fault: 'stop',
    normal: POLLS,
    signalMs: 9,
    traffic: [poll(0), exited(99, { isRequested: true })],
  }).cell;
  expect([stop.unseen?.map(({ kind }) => kind), stop.patience]).toEqual([['drops-requests'], null]);
});

test('a call without a timeout hides the timeout of the others', () => {
  const timeoutBeside = (traffic: Traffic) =>
    verdict({ fault: 'hung', traffic: [visit(0, 2_000, GAVE_UP, { status: 404 }), traffic], faultMs: 34_000 }).cell
      .patience?.givesUpAfterMs;
  expect([timeoutBeside([]), timeoutBeside(visit(900, Infinity))]).toEqual([2_000, null]);
});

test('the evidence of a hang shows the calls as they were at the end of the fault, timed from its start', () => {
  const traffic = [query(90), visit(200, 40_000), exited(-1), exited(150, { service: 'db' })];
  const [weakness] = verdict({ fault: 'hung', injectedMs: 100, traffic, faultMs: 34_000, afterMs: 7_000 }).cell
    .weaknesses;
  const waiting = { type: 'call', endMs: null, outcome: 'waiting' };
  expect(weakness).toMatchObject({ topic: 'timeout', label: { text: 'resilience.said.waits' } });
  expect(weakness?.evidence).toEqual({
    steps: [
      { ...waiting, from: FRONT.from, to: 'api', name: 'GET /', atMs: 100 },
      { ...waiting, from: 'api', to: 'db', name: 'SELECT items', atMs: 105 },
    ],
    faultMs: 33_900,
    watchedMs: 40_900,
  });
});

test('evidence lists the signal and the first exits among the calls', () => {
  const exits = [0, 3_000, 4_000].map((atMs) => exited(atMs, { isRequested: true }));
  const traffic = [request(5, 5_500, { ...FAILED, isCut: true }), exits];
  expect(verdict({ fault: 'stop', signalMs: 9, afterMs: 0, traffic }).cell.weaknesses[0]?.evidence?.steps).toEqual([
    { type: 'exit', service: 'api', atMs: 0, exitCode: 1 },
    {
      type: 'call',
      from: FRONT.from,
      to: 'api',
      name: 'GET /',
      atMs: 5,
      endMs: 5_505,
      outcome: 'error',
      status: 503,
      isCut: true,
    },
    { type: 'signal', service: 'api', atMs: 9 },
    { type: 'exit', service: 'api', atMs: 3_000, exitCode: 1 },
  ]);
});

test('a hang does not hold a call that ends within it, or begins after it', () => {
  const endsOf = (traffic: Traffic) =>
    verdict({ fault: 'hung', traffic, afterMs: 35_000 }).cell.weaknesses.flatMap(({ evidence }) =>
      evidence?.steps.map((step) => (step.type === 'call' ? step.endMs : step.type)),
    );
  expect(endsOf([query(0, 5_000, GAVE_UP), exited(5_000)])).toEqual([5_000, 'exit']);
  expect(endsOf([query(5_000, 9, RESET), query(6_000, Infinity)])).toEqual([5_009, null]);
});

test('a weak spot carries the advice of its violation', () => {
  const normal = usually((atMs) => messages('pushed', atMs));
  const [weakness] = verdict({ normal, afterMs: 35_000, traffic: connection({}, 6_000) }).cell.weaknesses;
  expect(weakness?.remedy?.text).toBe('resilience.remedy.no-recovery.resubscribe');
});

test('a check waits for what its undecided claims need', () => {
  const awaited = (check: Check) =>
    (['fault', 'health', 'recovery'] as const).filter((need) => awaitedBy(factsOf(check)).has(need));
  const failing = [service('api', { hasHealthCheck: true }, 1), every(100, 0, 300, refusedVisit)];
  expect([{}, { traffic: failing, faultMs: 9_000 }, refusal()].map(awaited)).toEqual([
    ['fault', 'recovery'],
    ['health', 'recovery'],
    [],
  ]);
});

test('nothing holds without a witness', () => {
  expect(holds([])).toEqual(inconclusive(message('resilience.said.few')));
});

/** `atMs` tells the attempts apart. */
function attempts(fault: FaultName, ...specs: string[]): Attempt[] {
  const base = verdict(refusal());
  return specs.map((spec, atMs) => {
    const [state, ...words] = spec.split(' ') as [CellState, ...string[]];
    const said = message('resilience.said.few');
    const weaknesses =
      state === 'weak' ? (words as WeaknessKind[]).map((kind) => ({ kind, said: { ...said, values: { atMs } } })) : [];
    const doubt =
      state === 'unclear' ? inconclusive(said, words.includes('contrary') ? { isContrary: true } : {}) : null;
    return {
      ...base,
      cell: { ...base.cell, fault, state, weaknesses, atMs },
      doubt,
      isFollowUp: words.includes('follow-up'),
    };
  });
}

test.each<[string, Attempt[], number | undefined, CellState[] | undefined]>([
  ['none', [], undefined, undefined],
  ['one', attempts('slow', 'fine'), 0, undefined],
  ['a repeat that fills a gap', attempts('slow', 'unclear', 'fine'), 1, ['unclear']],
  ['a repeat that is inconclusive', attempts('slow', 'fine', 'unclear'), 0, ['unclear']],
  ['two that are', attempts('slow', 'unclear', 'unclear', 'unclear'), 2, ['unclear', 'unclear']],
  ['a pass after something looked wrong', attempts('slow', 'unclear contrary', 'fine'), 0, ['fine']],
  ['a weak spot after that', attempts('slow', 'unclear contrary', 'weak a'), 1, ['unclear']],
  ['an inconclusive second restart', attempts('restarted', 'fine', 'unclear follow-up'), 0, undefined],
  ['a second restart that passes', attempts('restarted', 'unclear', 'fine follow-up'), 0, undefined],
  ['an inconclusive start without names', attempts('start', 'fine', 'unclear follow-up'), 1, ['fine']],
  ['such a start that passes', attempts('start', 'unclear', 'fine', 'fine follow-up'), 1, ['unclear']],
])('of the attempts at a check: %s', (_, all, chosen, others) => {
  const cell = combine(all);
  expect([cell?.atMs, cell?.otherAttempts?.map(({ state }) => state)]).toEqual([chosen, others]);
});

test('each kind of weak spot is listed once, from the attempt that first showed it', () => {
  const weaknesses = combine(attempts('hung', 'weak a', 'weak a b'))?.weaknesses;
  expect(weaknesses?.map(({ kind, said }) => [kind, said.values])).toEqual([
    ['a', { atMs: 0 }],
    ['b', { atMs: 1 }],
  ]);
});

test.each<[string, string[], CellState, string[]]>([
  ['stands without a repeat', ['weak ignores-stop'], 'weak', ['ignores-stop']],
  ['stands if the repeat shows it too', ['weak ignores-stop', 'weak ignores-stop'], 'weak', ['ignores-stop']],
  ['is withdrawn if its claim holds in the repeat', ['weak ignores-stop', 'fine'], 'fine', []],
  ['is withdrawn alone', ['weak ignores-stop drops-requests', 'fine'], 'weak', ['drops-requests']],
  ['leaves no pass behind if the other attempt has none', ['unclear', 'weak ignores-stop'], 'unclear', []],
])('a tentative weak spot %s', (_, specs, state, kinds) => {
  const tentative = [{ kind: 'ignores-stop', ifUnconfirmed: message('resilience.said.few') }] as const;
  const cell = combine(
    attempts('stop', ...specs).map((one): Attempt =>
      one.cell.state === 'weak'
        ? { ...one, tentative: [...tentative] }
        : { ...one, cell: { ...one.cell, held: ['ignores-stop'] } },
    ),
  );
  expect([cell?.state, cell?.weaknesses.map(({ kind }) => kind)]).toEqual([state, kinds]);
});
