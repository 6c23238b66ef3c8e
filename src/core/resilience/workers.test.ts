/** Callers without upstream requests: workers and pollers. */
import { expect, test } from 'vitest';
import type { TapOutcome } from '#protocol/tap.ts';
import { OUTSIDE } from '../compose/traffic.ts';
import { findLastingFailures } from './recovery.ts';
import { BEFORE, every, evidence, kinds, request } from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';
import { englishText } from './messages.ts';

const { hung, refused, restarted } = RESILIENCE_FAULTS;
const LONG = { startMs: 3_000, endMs: 36_000 };
const SINCE = { startMs: 36_000, endMs: 37_000 };
const WRITE = { from: 'worker', to: 'store', command: 'INSERT results', protocol: 'postgres' as const };
const POP = { from: 'worker', to: 'queue', command: 'BLPOP', protocol: 'redis' as const };
const of = ({ from, to }: { from: string; to: string }) => ({
  edge: { from, to, port: 8000 },
  origins: [{ name: 'work', from, to, share: 1, calls: 1 }],
});

test('a worker blocked on a request sent just before the fault has no timeout', () => {
  const writes = [...every(300, BEFORE, (atMs) => request(WRITE, atMs, 5)), request(WRITE, 2_995, 33_100)];
  const cell = hung.evaluate(evidence(writes, { ...of(WRITE), during: LONG, after: SINCE }));
  expect([cell.state, kinds(cell)]).toEqual(['weak', ['no-timeout']]);
});

test('a blocking queue read is not a missing timeout, unless work arrived steadily before', () => {
  const judged = (paceMs: number) => {
    const pops = every(paceMs, BEFORE, (atMs) => request(POP, atMs, paceMs - 1));
    return hung.evaluate(evidence([...pops, request(POP, 3_000, 33_100)], { ...of(POP), during: LONG, after: SINCE }));
  };
  expect(kinds(judged(300))).toEqual(['no-timeout']);
  expect(judged(3_000)).toMatchObject({ state: 'unclear', weaknesses: [] });
});

test('a worker that reads its queue on a new connection after the fault has a timeout', () => {
  const pop = (callerPort: number) => (atMs: number) => ({ ...request(POP, atMs, 290), callerPort });
  const judged = (portAfter: number) =>
    hung.evaluate(
      evidence([...every(300, BEFORE, pop(1)), ...every(300, SINCE, pop(portAfter))], {
        ...of(POP),
        during: LONG,
        after: SINCE,
      }),
    ).state;
  expect([judged(2), judged(1)]).toEqual(['fine', 'unclear']);
});

test('if only some requests time out, the caller is observed until the others end', () => {
  const read = { ...WRITE, command: 'SELECT results' };
  const mixed = [
    ...every(1_500, LONG, (atMs) => request(read, atMs, 1_000, 'gave-up')),
    request(WRITE, 3_100, null, 'waiting'),
  ];
  const seenAfter = (endMs: number, requests = mixed) =>
    hung.hasEnoughEvidence(evidence(requests, { ...of(WRITE), during: { ...LONG, endMs } }));
  expect([seenAfter(9_000), seenAfter(9_000, mixed.slice(0, -1))]).toEqual([false, true]);
  // The write has not yet waited longer than the reads' timeout, but no write has ever timed out.
  const withLateWrite = [...mixed.slice(0, -1), request(WRITE, 8_500, null, 'waiting')];
  expect(seenAfter(9_000, withLateWrite)).toBe(false);
});

test('a poll that succeeds while the callee shuts down does not prove a recovery from its restart', () => {
  const polls = [request(WRITE, 1_000, 5), request(WRITE, 4_000, 5)];
  const stateWith = (outcome: TapOutcome) =>
    restarted.evaluate(
      evidence([...polls, request(WRITE, 19_000, 5, outcome)], {
        ...of(WRITE),
        traffic: { flows: ['calls'], intervalMs: 15_000 },
      }),
    ).state;
  expect([stateWith('answered'), stateWith('gave-up')]).toEqual(['fine', 'weak']);
});

test('a tight retry loop is a storm on a busy machine too; exponential or fixed backoff is not', () => {
  const during = { startMs: 3_000, endMs: 11_000 };
  const retrying = (pauseMsAfter: (tries: number) => number) => {
    const tries = [];
    for (let atMs = during.startMs; atMs < during.endMs; atMs += 1 + pauseMsAfter(tries.length))
      tries.push(request({ ...WRITE, command: null }, atMs, 1, 'refused'));
    const usual = every(600, BEFORE, (at) => request(WRITE, at, 5));
    return kinds(refused.evaluate(evidence([...usual, ...tries, request(WRITE, 13_010, 5)], { ...of(WRITE), during })));
  };
  const busyMs = [160, 20, 210, 90, 170, 40, 190, 130];
  expect(retrying((tries) => busyMs[tries % busyMs.length] ?? 0)).toEqual(['retry-storm']);
  expect(retrying((tries) => Math.min(2_000, 50 * 2 ** tries))).toEqual([]);
  expect(retrying(() => 200)).toEqual([]);
});

test('a service that starts slowly is not blamed on its caller, whose next call is in flight', () => {
  const tries = every(500, SINCE, (atMs) => request(WRITE, atMs, 1, 'refused'));
  const cell = restarted.evaluate(
    evidence([...tries, request(WRITE, 36_900, null, 'waiting')], { ...of(WRITE), after: SINCE }),
  );
  expect(cell).toMatchObject({ state: 'unclear', weaknesses: [] });
  const other = request({ ...WRITE, from: 'reader' }, 36_200, 5);
  expect(kinds(restarted.evaluate(evidence([...tries, other], { ...of(WRITE), after: SINCE })))).toEqual([
    'no-recovery',
  ]);
});

test('detects a caller that keeps using a stale address', () => {
  const after = { startMs: 13_000, endMs: 33_000 };
  const usual = every(500, BEFORE, (atMs) => request(WRITE, atMs, 5));
  const calling = (to: string, outcome: TapOutcome, isAstray = false) => {
    const tries = every(4_000, after, (atMs) => ({
      ...request({ ...WRITE, to, command: null }, atMs, 3_000, outcome),
      ...(isAstray && { isAstray }),
    }));
    const { weaknesses } = restarted.evaluate(evidence([...usual, ...tries], { ...of(WRITE), after }));
    return weaknesses.map(({ said }) => englishText(said));
  };
  for (const said of [calling(OUTSIDE, 'unanswered'), calling('store', 'unanswered', true)])
    expect(said).toEqual(['worker still calls the old address of store 20 s after its restart']);
  expect(calling('store', 'reset')).toEqual([
    'worker does not reach store again within 20 s: its requests keep failing',
  ]);
});

test('a pool that keeps dead connections causes lasting partial failures', () => {
  const later = { startMs: 40_000, endMs: 50_000 };
  const visit = { from: OUTSIDE, to: 'worker' };
  const visits = [BEFORE, later].flatMap((span) =>
    every(200, span, (atMs) => request(visit, atMs, 5, span === later && atMs % 600 === 0 ? 'error' : 'answered')),
  );
  const judged = (outcome: TapOutcome) => {
    const reads = every(200, later, (atMs) => request({ ...WRITE, protocol: 'http' }, atMs, 5, outcome));
    const requests = [...visits, ...reads];
    return findLastingFailures({ edge: of(WRITE).edge, before: BEFORE, requests }, later).map(({ description }) =>
      englishText(description),
    );
  };
  expect(judged('answered')).toEqual(['34% of the requests to worker keep failing after store is back']);
  expect([judged('error'), judged('refused')]).toEqual([[], []]);
});

test('requests in flight at the start of the fault are not retries', () => {
  const visit = (atMs: number) => request({ from: OUTSIDE, to: 'worker' }, atMs, 5);
  const usual = every(300, BEFORE, (atMs) => request(WRITE, atMs, atMs > 1_000 ? 24_000 : 5));
  const requests = [...every(300, BEFORE, visit), ...usual, visit(3_100), request(WRITE, 3_105, 22_000)];
  const { patience } = hung.evaluate(evidence(requests, { ...of(WRITE), during: LONG, after: SINCE }));
  expect(patience).toMatchObject({ requests: 7, attempts: 1 });
});
