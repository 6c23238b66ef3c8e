/** What a verdict keeps, so that a later run can tell whether a weak spot is fixed. */
import { expect, test } from 'vitest';
import {
  every,
  exited,
  factsOf,
  FAILED,
  poll,
  POLLS,
  query,
  REFUSED,
  refusedVisit,
  request,
  RESET,
  service,
  started,
  visit,
  type Check,
  type Traffic,
} from '../facts/traffic.testing.ts';
import { verdictOf } from './verdict.ts';

const cellOf = (check: Check) => verdictOf(factsOf(check)).cell;
const WORKS = every(1_000, 6_000, 10_000, (atMs) => visit(atMs));
const refusal = (traffic: Traffic = [], more: Check = {}): Check => ({
  traffic: [refusedVisit(0), WORKS, traffic],
  faultMs: 6_000,
  afterMs: 4_000,
  ...more,
});
const REVIVED = service('api', { restart: 'always' }, 1);

test('the claims that hold are kept, but not those that do not apply', () => {
  const { held } = cellOf(refusal());
  expect(held?.toSorted()).toEqual([
    'caller-ends',
    'crashes',
    'misleading-status',
    'no-recovery',
    'no-timeout',
    'retry-storm',
  ]);
  expect(cellOf(refusal(request(100, 1, { status: 404 }))).held).toEqual(
    held?.filter((kind) => kind !== 'misleading-status'),
  );
});

test('none is kept without enough exposure, or with a gap in the capture', () => {
  const checks = [refusal([], { faultMs: 2_000 }), refusal({ type: 'gap', atMs: 5, service: 'db' })];
  expect(checks.map((check) => cellOf(check).held)).toEqual([[], []]);
});

test('a caller that crashes shows nothing about its traffic, unlike a worker for which that is no weak spot', () => {
  const crash = [REVIVED, exited(100)];
  const worker = {
    normal: POLLS,
    traffic: [poll(0, 1, REFUSED), crash, every(1_000, 6_000, 10_000, (atMs) => poll(atMs))],
  };
  expect(cellOf(refusal(crash)).held).toEqual(['caller-ends']);
  expect(cellOf(refusal([], worker)).held).toContain('no-recovery');
});

const RESETS = every(200, 0, 800, (atMs) => visit(atMs, 1, RESET, FAILED));
const stopsCalling = (during: Traffic, more: Check = {}): Check => ({
  traffic: [during, every(1_000, 6_000, 41_000, (atMs) => request(atMs, 1, FAILED))],
  faultMs: 6_000,
  afterMs: 35_000,
  ...more,
});

test('a cell has the connections that its fault broke, and the length of the outage', () => {
  expect(
    cellOf({
      injectedMs: 100,
      traffic: [query(90), every(200, 200, 800, (atMs) => query(atMs, 1, RESET)), query(900, 1, REFUSED)],
    }).exposure,
  ).toEqual({ connections: 3, outageMs: 4_900 });
});

const interrupted = (later: Traffic): Check => ({
  traffic: [request(-100, Infinity), query(5, 1, RESET), later],
  faultMs: 33_000,
});

test.each<[string, Check, object | undefined]>([
  ['a hang of only the interrupted request takes chance', interrupted(refusedVisit(500)), { isByChance: true }],
  ['also if a later one fails slowly', interrupted(request(500, 5_000, FAILED)), { isByChance: true }],
  ['a hang of later requests too does not', interrupted(request(500, Infinity)), undefined],
  ['a leak takes its broken connections', stopsCalling(RESETS), { connections: 4 }],
  [
    'giving up after a restart takes its outage',
    stopsCalling(started(5_000, 'db'), { fault: 'restarted' }),
    { outageMs: 6_000 },
  ],
  ['so does giving up after a refusal', stopsCalling(refusedVisit(0)), { outageMs: 6_000 }],
  [
    'damage that lasts takes the earlier faults',
    stopsCalling(refusedVisit(0), { earlierFaults: ['hung'] }),
    { outageMs: 6_000, earlierFaults: ['hung'] },
  ],
  ['so does an exit', refusal(exited(100), { earlierFaults: ['hung'] }), { earlierFaults: ['hung'] }],
  ['a wrong status does not', refusal(request(100, 1, { status: 404 }), { earlierFaults: ['hung'] }), undefined],
])('%s', (_, check, conditions) => {
  expect(cellOf(check).weaknesses.map(({ shownBy }) => shownBy)).toEqual([conditions]);
});

test('an attempt knows whether it only follows another', () => {
  expect([{}, { isFollowUp: true as const }].map((check) => verdictOf(factsOf(check)).isFollowUp)).toEqual([
    false,
    true,
  ]);
});
