import { expect, test } from 'vitest';
import { LOGIN, type Position, type Role } from './call-positions.ts';
import { CutTurns } from './cut-turns.ts';

const at = (role: Role, name: string): Position => ({ role, name, isCutAfter: role === 'read' });
const reads = (count: number, prefix: string) => Array.from({ length: count }, (_, n) => at('read', `${prefix}${n}`));
const [BEGIN, INSERT, COMMIT] = [at('begin', 'BEGIN'), at('write', 'INSERT'), at('write', 'COMMIT')];
const TRANSACTION = [BEGIN, INSERT, COMMIT];

type Workload = { calls: Position[]; everyMs: number; callMs?: number; backoffMs?: number };
type Attempt = { workload: Workload; index: number; isRetry: boolean; wasCommitted: boolean };

/** Runs requests that end at their first cut and retry once if they have a backoff. A cut connection needs a login. */
function run(workloads: Workload[], forMs: number) {
  const turns = new CutTurns();
  const due: Attempt[][] = [];
  const schedule = (atMs: number, attempt: Attempt) => (due[atMs] ??= []).push(attempt);
  for (const [offsetMs, workload] of workloads.entries())
    for (let atMs = offsetMs * 70; atMs < forMs; atMs += workload.everyMs)
      schedule(atMs, { workload, index: 0, isRetry: false, wasCommitted: false });
  const cuts: string[] = [];
  let [doubled, needsLogin] = [0, false];
  for (let nowMs = 0; nowMs < forMs; nowMs += 1)
    for (const attempt of due[nowMs] ?? []) {
      const { workload, index, isRetry } = attempt;
      const isLogin: boolean = needsLogin && index === 0;
      const call = isLogin ? LOGIN : workload.calls[index];
      if (call === undefined) continue;
      const side = turns.cutsBefore(call, nowMs) ? 'before' : turns.cutsAfter(call, 20, nowMs);
      const isCommitted = call === workload.calls.at(-1) && side !== 'before';
      doubled += Number(isCommitted && attempt.wasCommitted);
      needsLogin = side !== null || (needsLogin && !isLogin);
      if (side === null) schedule(nowMs + (workload.callMs ?? 2), { ...attempt, index: index + Number(!isLogin) });
      else cuts.push(`${call.name} ${side}`);
      if (side !== null && workload.backoffMs !== undefined && !isRetry)
        schedule(nowMs + workload.backoffMs, { workload, index: 0, isRetry: true, wasCommitted: isCommitted });
    }
  return { cuts, doubled, count: (cut: string) => cuts.filter((other) => other === cut).length };
}

const bothSides = (writes: Position[]) => writes.flatMap(({ name }) => [`${name} whole`, `${name} before`]);

test.each([2, 20])('a request of 25 calls of %i ms has each write cut on both sides within 10 s', (callMs) => {
  const writes = ['a', 'b', 'c', 'd', 'e'].map((name) => at('write', name));
  const post = [...reads(12, 'r'), BEGIN, ...writes.flatMap((write) => [write, ...reads(1, write.name)]), COMMIT];
  const workloads = [post, reads(25, 'r')].map((calls) => ({ calls, everyMs: 200, callMs }));
  expect(run(workloads, 10_000).cuts).toEqual(expect.arrayContaining(bothSides([...writes, COMMIT])));
});

test.each([800, 950, 1_100, 1_300])('a request every %i ms has each write cut on both sides in time', (everyMs) => {
  const writes = [INSERT, at('write', 'UPDATE'), COMMIT];
  const post = { calls: [...reads(20, 'r'), BEGIN, ...writes], everyMs, callMs: 10 };
  const page = { calls: reads(50, 'r'), everyMs: 700, callMs: 10 };
  expect(run([post, page], 28_000).cuts).toEqual(expect.arrayContaining(bothSides(writes)));
});

test.each([
  ['a read', reads(1, 'r')],
  ['a write', [INSERT]],
  ['a transaction', TRANSACTION],
])('%s at 5 a second loses 24 connections in 8 s, and some calls pass', (_, calls) => {
  const { cuts } = run([{ calls, everyMs: 200 }], 8_000);
  expect(cuts.length).toBeGreaterThanOrEqual(24);
  expect(cuts.length).toBeLessThan(34);
});

test('BEGIN fails often enough to empty a pool of 10, and logins fail more rarely', () => {
  const { count } = run([{ calls: TRANSACTION, everyMs: 200 }], 8_000);
  expect(count('BEGIN before')).toBeGreaterThanOrEqual(10);
  expect(count('login before')).toBeGreaterThan(0);
  expect(count('login before')).toBeLessThan(count('BEGIN before') / 2);
});

test.each([
  [1, 3_000],
  [300, 3_000],
  [1_000, 4_000],
  [3_000, 25_000],
])('a single retry of a transaction after %i ms is stored twice within %i ms', (backoffMs, forMs) => {
  expect(run([{ calls: TRANSACTION, everyMs: 200, backoffMs }], forMs).doubled).toBeGreaterThan(0);
  expect(run([{ calls: TRANSACTION, everyMs: 200 }], forMs).doubled).toBe(0);
});

test.each([
  ['alone', []],
  ['beside a busy poller', [{ calls: [at('write', 'poll')], everyMs: 20 }]],
])('a job that runs every 2 s has its last write cut on both sides, %s', (_, others) => {
  const job = { calls: [...reads(1, 'r'), INSERT, COMMIT], everyMs: 2_000 };
  expect(run([job, ...others], 40_000).cuts).toEqual(expect.arrayContaining(bothSides([INSERT, COMMIT])));
});

test('later reads get their turn, both whole and halfway', () => {
  const { cuts } = run([{ calls: reads(4, 'r'), everyMs: 200 }], 8_000);
  expect(cuts).toEqual(expect.arrayContaining(['r0 whole', 'r3 whole', 'r3 halfway']));
});

test('a poll that returns a job has a turn apart from those that return none', () => {
  const turns = new CutTurns();
  const cuts = [5, 5, 5, 5, 90].map((bytes, index) => turns.cutsAfter(INSERT, bytes, index * 200));
  expect(cuts).toEqual(['whole', null, null, null, 'whole']);
});

test('pings are cut if there is no other call, and some pass', () => {
  const { count } = run([{ calls: [at('setup', 'PING')], everyMs: 200 }], 8_000);
  expect(count('PING before')).toBeGreaterThan(5);
  expect(count('PING before')).toBeLessThan(20);
});

test('a response that shows only on a new connection is cut, although the caller takes seconds to reconnect', () => {
  const [turns, publish] = [new CutTurns(), at('write', 'publish')];
  const cuts: string[] = [];
  for (let nowMs = 0; nowMs < 15_000;) {
    const isNew = cuts.length > 0;
    const side = turns.cutsBefore(publish, nowMs) ? 'before' : isNew && turns.cutsAfter(publish, 21, nowMs);
    if (side) cuts.push(side);
    nowMs += side ? 5_000 : 200;
  }
  expect(cuts.slice(0, 2)).toEqual(['before', 'whole']);
});
