import { describe, expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import type { TapReport, TapRequests } from '#protocol/tap.ts';
import { requestsIn, type ObservedRequest } from '../project/requests.ts';
import { assign } from './assignment.ts';
import type { Call } from './call.ts';
import { linkCalls } from './link-calls.ts';
import { observedCalls } from './observed-calls.ts';
import { RecentRequests } from './recent-requests.ts';
import { requestText } from './request-text.ts';
import { traceOf } from './request-trace.ts';
import { selfTimeMs, requestTrees } from './request-tree.ts';

const call = (
  id: number,
  from: string,
  to: string,
  sentMs: number,
  returnedMs: number,
  change: Partial<Call> = {},
): Call => ({
  id,
  from,
  to,
  kind: `GET /${to}`,
  sentMs,
  receivedMs: sentMs,
  readyMs: sentMs,
  repliedMs: returnedMs,
  returnedMs,
  trace: null,
  protocol: 'http',
  hasFailed: false,
  isWaiting: false,
  ...change,
});

test('the assignment has the lowest total cost', () => {
  const costs = [
    [4, 1, 3],
    [2, 0, 5],
    [3, 2, 2],
  ];
  const choices = costs.map((row) => row.map((cost, column) => ({ column, cost })));
  expect([...assign(choices, 3)]).toEqual([1, 0, 2]);
  expect([...assign([[{ column: 0, cost: 1 }], [{ column: 0, cost: 0 }]], 1)].toSorted()).toEqual([-1, 0]);
});

describe('the parent of a call', () => {
  test('is certain if its service was handling only one request', () => {
    const calls = [call(1, 'outside', 'web', 0, 10), call(2, 'web', 'db', 2, 8), call(3, 'outside', 'web', 20, 30)];
    expect(linkCalls(calls).find((link) => link.call === 2)).toEqual({ call: 2, parent: 1, certainty: 'certain' });
  });

  test('is the same for all calls that a request makes in a row', () => {
    const reads = [2, 4, 6].map((atMs) => call(atMs, 'web', 'db', atMs, atMs + 1));
    const overlapping = [
      call(1, 'outside', 'web', 0, 10),
      call(20, 'outside', 'web', 9, 30),
      ...reads,
      ...[12, 14, 16].map((atMs) => call(atMs, 'web', 'db', atMs, atMs + 1)),
    ];
    const parents = linkCalls(overlapping).flatMap(({ parent }) => parent ?? []);
    expect(parents.toSorted((a, b) => a - b)).toEqual([1, 1, 1, 20, 20, 20]);
  });

  test('is inferred for overlapping requests that each repeat one query many times', () => {
    const [QUERIES, PERIOD_MS] = [150, 10];
    const calls = [0, 1, 2, 3].flatMap((request) => {
      const [id, startMs] = [request * 1_000, request * 502.5];
      const queries = Array.from({ length: QUERIES }, (_, index) => {
        const sentMs = startMs + index * PERIOD_MS + 0.2;
        return call(id + 1 + index, 'web', 'db', sentMs, sentMs + PERIOD_MS - 0.2);
      });
      return [call(id, 'outside', 'web', startMs, startMs + QUERIES * PERIOD_MS + 0.2), ...queries];
    });
    const links = linkCalls(calls).filter((link) => link.call % 1_000 !== 0);
    expect(links).toHaveLength(4 * QUERIES);
    expect(links.filter((link) => link.parent !== link.call - (link.call % 1_000))).toEqual([]);
  });

  test('is read from a shared trace id', () => {
    const traced = [
      call(1, 'outside', 'web', 0, 30, { trace: 'a' }),
      call(2, 'outside', 'web', 1, 31, { trace: 'b' }),
      call(3, 'web', 'db', 2, 8, { trace: 'b' }),
    ];
    expect(linkCalls(traced).find((link) => link.call === 3)).toEqual({ call: 3, parent: 2, certainty: 'read' });
  });

  const w3c = (trace: string): Partial<Call> => ({ trace, isW3cTrace: true });
  const linkOf = (id: number, calls: Call[]) => linkCalls(calls).find((link) => link.call === id);

  test.each([
    ['outlives it', 8],
    ['starts after its response', 12],
  ])('is the request with its trace id, even if the call %s', (_, sentMs) => {
    const calls = [
      call(1, 'outside', 'api', 0, 10, w3c('a')),
      call(2, 'outside', 'api', 5, 200, w3c('b')),
      call(3, 'api', 'mail', sentMs, 150, w3c('a')),
    ];
    expect(linkOf(3, calls)).toEqual({ call: 3, parent: 1, certainty: 'read' });
    const [tree] = requestTrees(calls);
    expect(tree && selfTimeMs(tree)).toBe(Math.min(sentMs, 10));
    expect(tree && requestText(tree).split('\n')[1]).toBe(`└─ GET /mail  mail      ${150 - sentMs} ms`);
  });

  test('is never a request with another W3C trace id', () => {
    const calls = [call(1, 'outside', 'api', 0, 200, w3c('a')), call(2, 'api', 'mail', 8, 150, w3c('job'))];
    expect(linkOf(2, calls)?.parent).toBeNull();
    expect(linkOf(2, [...calls, call(3, 'outside', 'api', 1, 199)])?.parent).toBe(3);
  });

  test('may have a different request id, even one that looks like a W3C trace id', () => {
    const [a, b] = ['a'.repeat(32), 'b'.repeat(32)];
    for (const inbound of [w3c(a), { trace: a }]) {
      const calls = [call(1, 'outside', 'proxy', 0, 10, inbound), call(2, 'proxy', 'api', 2, 8, { trace: b })];
      expect(linkOf(2, calls)).toEqual({ call: 2, parent: 1, certainty: 'certain' });
    }
  });

  test('is inferred from timing when several requests overlap', () => {
    const random = createRandom(7);
    const calls: Call[] = [];
    const truth = new Map<number, number>();
    for (let index = 0; index < 200; index += 1) {
      const startMs = index * 20 + random.next() * 10;
      const readMs = startMs + 0.2 + random.next() * 0.2;
      const readEndMs = readMs + 10 + random.next() * 40;
      const writeMs = readEndMs + 0.2 + random.next() * 0.2;
      const writeEndMs = writeMs + 5 + random.next() * 20;
      const [root, read, write] = [index * 3, index * 3 + 1, index * 3 + 2];
      calls.push(
        call(root, 'outside', 'web', startMs, writeEndMs + 0.1 + random.next() * 0.2),
        call(read, 'web', 'cache', readMs, readEndMs),
        call(write, 'web', 'db', writeMs, writeEndMs),
      );
      truth.set(read, root).set(write, root);
    }
    const links = linkCalls(calls).filter(({ parent }) => parent !== null);
    const right = links.filter((link) => truth.get(link.call) === link.parent);
    expect(links.some(({ certainty }) => certainty === 'likely')).toBe(true);
    expect(right.length / truth.size).toBeGreaterThan(0.98);
  });
});

test.each([20, 4])(
  "requests that never get a response do not steal other requests' calls, at one request every %i ms",
  (everyMs) => {
    const random = createRandom(5);
    const calls: Call[] = [];
    for (let id = 0; id < 400; id += 1) {
      const startMs = id * everyMs + random.next();
      if (id % 4 === 0) {
        calls.push(call(id, 'outside', 'web', startMs, 400 * everyMs, { kind: 'GET /events', isWaiting: true }));
        continue;
      }
      const readMs = startMs + 0.3 + random.next() * 0.2;
      const readEndMs = readMs + 5 + random.next();
      calls.push(
        call(id, 'outside', 'web', startMs, readEndMs + 0.3),
        call(id + 1_000, 'web', 'db', readMs, readEndMs),
      );
    }
    const links = linkCalls(calls).filter((link) => link.call >= 1_000);
    expect(links.filter((link) => link.call - 1_000 !== link.parent)).toEqual([]);
  },
);

test('a single-threaded service is linked in FIFO order, even under overload', () => {
  const random = createRandom(3);
  const calls: Call[] = [];
  // Requests arrive faster than the single thread can handle them, so they queue. Each needs the thread once before its
  // call and once after it.
  const turns: { atMs: number; take(startMs: number): void }[] = [];
  for (let index = 0; index < 200; index += 1) {
    const arrivedMs = index + random.next();
    const take = (startMs: number): void => {
      const returnedMs = startMs + 5 + random.next() * 20;
      const id = index;
      turns.push({
        atMs: returnedMs,
        take: (atMs) =>
          calls.push(call(id, 'outside', 'web', arrivedMs, atMs), call(id + 1_000, 'web', 'db', startMs, returnedMs)),
      });
    };
    turns.push({ atMs: arrivedMs, take });
  }
  for (let nowMs = 0; turns.length > 0;) {
    const next = turns.reduce((first, turn) => (turn.atMs < first.atMs ? turn : first));
    turns.splice(turns.indexOf(next), 1);
    nowMs = Math.max(nowMs, next.atMs) + 0.3 + random.next() * 0.6;
    next.take(nowMs);
  }
  const links = linkCalls(calls).filter(({ parent }) => parent !== null);
  expect(links).toHaveLength(200);
  expect(links.filter((link) => link.call - 1_000 !== link.parent)).toEqual([]);
  // Trace ids overrule the FIFO order.
  const traced = calls.map((one): Call =>
    one.id % 1_000 === 100 ? { ...one, trace: `${one.id}`, isW3cTrace: true } : one,
  );
  expect(linkCalls(traced).find((link) => link.call === 1_100)?.parent).not.toBe(100);
});

test('a call keeps the kind of trace id that the tap reported', () => {
  const requests: TapRequests[] = [
    {
      direction: 'in',
      peer: '10.0.0.1',
      port: 80,
      protocol: 'http',
      command: 'GET /',
      outcome: 'answered',
      each: [
        [1, 0, 0, 5, 9, 'a', true],
        [2, 0, 0, 5, 9, 'b'],
      ],
    },
  ];
  const observed = requestsIn('web', { requests } as TapReport, { nodeAt: () => 'proxy', isFormer: () => false });
  expect(observedCalls(observed).map(({ trace, isW3cTrace }) => [trace, isW3cTrace])).toEqual([
    ['a', true],
    ['b', undefined],
  ]);
});

/** A request as one end reports it; `endedMs` is null while it is in flight. */
const seen = (
  seenBy: 'caller' | 'callee',
  from: string,
  to: string,
  askedMs: number,
  endedMs: number | null,
): ObservedRequest => ({
  seenBy,
  from,
  to,
  port: 80,
  callerPort: 5_000,
  protocol: 'http',
  command: `GET /${to}`,
  askedUs: askedMs * 1_000,
  sentUs: askedMs * 1_000,
  answeredUs: endedMs === null ? null : endedMs * 1_000,
  endedUs: endedMs === null ? null : endedMs * 1_000,
  outcome: endedMs === null ? 'waiting' : 'answered',
  trace: null,
});

test('the reports of both ends merge into one call, and its tree shows where the time went', () => {
  const calls = observedCalls([
    seen('callee', '(outside)', 'web', 0, 100),
    seen('caller', 'web', 'db', 10, 90),
    seen('callee', 'web', 'db', 12, 88),
  ]);
  expect(calls).toHaveLength(2);
  const [tree] = requestTrees(calls);
  expect(tree && selfTimeMs(tree)).toBe(20);
  expect(tree && requestText(tree).split('\n')).toEqual([
    'GET /web    web      100 ms',
    '└─ GET /db  db        80 ms   ← 80 % of the time',
  ]);
});

test('a request that one end missed is not paired with the next one on its connection', () => {
  const calls = observedCalls([
    seen('caller', 'web', 'db', 0, 10),
    seen('caller', 'web', 'db', 500, 510),
    seen('callee', 'web', 'db', 501, 509),
    seen('callee', 'web', 'db', 900, 910),
  ]);
  expect(calls.map(({ sentMs, receivedMs }) => [sentMs, receivedMs])).toEqual([
    [0, 0],
    [500, 501],
    [900, 900],
  ]);
});

test('pipelined requests are separate calls, each paired with its own report from the other end', () => {
  const together = (end: 'caller' | 'callee', atUs: number) =>
    [0, 1, 2].map((place) => ({ ...seen(end, 'web', 'db', 0, 50), askedUs: atUs + place }));
  const calls = observedCalls([...together('caller', 10_000), ...together('callee', 10_030)]);
  expect(calls.map(({ sentMs, receivedMs }) => [sentMs * 1_000, receivedMs * 1_000])).toEqual([
    [10_000, 10_030],
    [10_001, 10_031],
    [10_002, 10_032],
  ]);
});

test('a hanging request is shown as in flight, and each gap with its reason', () => {
  const requests = [seen('callee', '(outside)', 'web', 0, null), seen('caller', 'web', 'db', 10, null)];
  // Taps repeat a request while it is in flight.
  const calls = observedCalls([...requests, ...requests], 1_500);
  const [tree] = requestTrees(calls, { isTapped: (node) => node === 'web', leftOut: [{ node: 'web', atMs: 500 }] });
  expect(tree && requestText(tree).split('\n')).toEqual([
    'GET /web    web     1500 ms  in flight  (too many requests to report all: calls may be missing)',
    '└─ GET /db  db      1490 ms   ← 99 % of the time  in flight  (this service is not observed, so its calls are missing)',
  ]);
});

test('a failed connection attempt shows its port', () => {
  const refused = {
    ...seen('caller', 'web', 'db', 10, 11),
    command: null,
    protocol: 'tcp',
    outcome: 'refused',
  } as const;
  const [tree] = requestTrees(observedCalls([seen('callee', '(outside)', 'web', 0, 20), refused]));
  expect(tree && requestText(tree).split('\n')[1]).toBe('└─ connect :80  db       1.0 ms  failed');
});

test('with clock skew, a call is centred within its parent and marked', () => {
  const calls = observedCalls([
    seen('caller', 'web', 'api', 0, 100),
    seen('callee', 'web', 'api', 70_010, 70_090),
    seen('caller', 'api', 'db', 70_020, 70_060),
  ]);
  const [tree] = requestTrees(calls);
  const spans = tree === undefined ? [] : traceOf(tree, 'slow').spans;
  expect(spans.map(({ node, startMs, endMs, centred }) => [node, startMs, endMs, centred])).toEqual([
    ['api', 0, 100, undefined],
    ['db', 20, 60, true],
  ]);
});

test('a finished request is emitted once, when all taps have reported it', () => {
  const recent = new RecentRequests();
  const report = (node: string, atMs: number, ...requests: ObservedRequest[]) =>
    recent.add({ requests, node, atMs, leftOut: 0 });
  const take = () =>
    recent.take(() => true).map(({ call: { kind, isWaiting }, children }) => [kind, isWaiting, children.length]);
  for (const node of ['web', 'db']) report(node, 0);
  const hung = (endedMs: number | null) => seen('callee', '(outside)', 'api', 4_100, endedMs);
  report('web', 4_600, seen('callee', '(outside)', 'web', 3_000, 4_000), seen('caller', 'web', 'db', 3_010, 3_500));
  expect(take()).toEqual([]);
  report('db', 4_600, seen('callee', 'web', 'db', 3_011, 3_499), hung(null));
  expect(take()).toEqual([
    ['GET /web', false, 1],
    ['GET /api', true, 0],
  ]);
  for (const node of ['web', 'db']) report(node, 6_500, ...(node === 'db' ? [hung(5_900)] : []));
  expect(take()).toEqual([['GET /api', false, 0]]);
});

test('under overload, the slowest and the failed requests are emitted with their calls', () => {
  const recent = new RecentRequests();
  const requests = Array.from({ length: 6_000 }, (_, index) => {
    const askedMs = 2_000 + index / 4;
    const isSlow = index % 1_000 === 0;
    return [
      { ...seen('callee', '(outside)', 'web', askedMs, askedMs + (isSlow ? 30 : 4)), callerPort: index },
      { ...seen('caller', 'web', 'db', askedMs + 1, askedMs + (isSlow ? 29 : 3)), callerPort: index },
    ];
  }).flat();
  const failed = { ...seen('callee', '(outside)', 'web', 2_500.1, 2_501), outcome: 'error' as const };
  recent.add({ requests: [], node: 'web', atMs: 0, leftOut: 0 });
  recent.add({ requests: [...requests, failed], node: 'web', atMs: 6_000, leftOut: 0 });
  const emitted = recent.take(() => true);
  const slow = emitted.filter(({ call: { sentMs, returnedMs } }) => returnedMs - sentMs === 30);
  expect(slow).toHaveLength(5);
  expect(slow.map(({ gap, children }) => [gap, children.length])).toEqual(slow.map(() => [null, 1]));
  expect(emitted.some(({ call }) => call.hasFailed)).toBe(true);
});
