import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import { linkService, twinsIn } from './links.ts';
import { every, query, request, SENT } from './traffic.testing.ts';

/** For each call, the start of its request and how sure that is. */
function parents(requests: Call[], calls: Call[], nowMs = 60_000): (string | null)[] {
  const links = linkService(requests, calls, nowMs);
  expect(calls).toEqual(expect.arrayContaining([...links.keys()]));
  return calls.map((call) => {
    const link = links.get(call);
    return link ? `${link.parent.startMs}${link.isTraced ? ' traced' : ''}` : null;
  });
}

test('a call belongs to the request that encloses it', () => {
  expect(parents([request(0), request(100)], [query(5), query(50), query(105)])).toEqual(['0', null, '100']);
  expect(parents([], [query(5)])).toEqual([null]);
});

test('a trace id decides between overlapping requests', () => {
  const requests = [request(0, 100, { trace: 1 }), request(1, 100, { trace: 2 })];
  expect(parents(requests, [query(5, 10, { trace: 2 }), query(6, 10, { trace: 1 })])).toEqual(['1 traced', '0 traced']);
});

test('without one, a call is linked to either of two equal requests', () => {
  expect(parents([request(0, 100), request(0, 100)], [query(50)])).toEqual(['0']);
});

test('a call in flight belongs to a request in flight', () => {
  expect(parents([request(0, Infinity)], [query(5, Infinity)], 1_000)).toEqual(['0']);
  expect(parents([request(0, 2_000)], [query(5, 5_000)], 1_000)).toEqual(['0']);
});

test('a one-way message has no duration', () => {
  expect(parents([request(0)], [query(5, Infinity, SENT)])).toEqual(['0']);
});

test('a request is never linked to another request', () => {
  const requests = every(100, 0, 500, (atMs) => [
    request(atMs, 50, { trace: atMs }),
    request(atMs + 5, 10, { trace: atMs }),
  ]).flat();
  expect(linkService(requests, [], 1_000).size).toBe(0);
});

test('the twin of a call is the nearest one with its command on its connection, within a second', () => {
  const on = (startMs: number, fields: Partial<Call> = {}): Call => query(startMs, 1, { callerPort: 7, ...fields });
  const twinOf = twinsIn([on(100), on(200), on(300), on(305, { command: 'COMMIT' }), on(306, { callerPort: 8 })]);
  const startsMs = [0, 140, 160, 260, 306, 1_299, 1_300];
  expect(startsMs.map((ms) => twinOf(on(ms))?.startMs)).toEqual([100, 100, 200, 300, 300, 300, undefined]);
  expect(twinOf(on(100, { callerPort: 9 }))).toBeUndefined();
});
