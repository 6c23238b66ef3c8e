import { expect, test } from 'vitest';
import type { ActiveFault } from '../../shared/faults/fault.ts';
import type { NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import type { Call } from './call.ts';
import { withInjectedDelays } from './injected-delays.ts';
import { requestText } from './request-text.ts';
import { traceOf } from './request-trace.ts';
import type { RequestTree } from './request-tree.ts';

function tree(
  route: string,
  kind: string,
  [sentMs, returnedMs]: [number, number],
  children: RequestTree[] = [],
  change: Partial<Call> = {},
): RequestTree {
  const [from = '', to = ''] = route.split('>');
  const times = { sentMs, receivedMs: sentMs, readyMs: sentMs, repliedMs: returnedMs, returnedMs };
  const call: Call = {
    id: 0,
    from,
    to,
    kind,
    ...times,
    trace: null,
    protocol: 'http',
    hasFailed: false,
    isWaiting: false,
    ...change,
  };
  return { call, certainty: 'certain', gap: null, children };
}
const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

test('an N+1 query is one row, even between other calls; a failure keeps its own row', () => {
  const statement = 'SELECT name FROM users WHERE id = ?';
  const loop = times(600, (index) => [
    tree('web>db', 'SELECT users', [index * 4, index * 4 + 3], [], { statement }),
    tree('web>cache', 'GET', [index * 4 + 3, index * 4 + 4], [], { hasFailed: index === 599 }),
  ]);
  const request = tree('client>web', 'GET /', [0, 2_400], loop.flat());
  expect(requestText(request).split('\n')).toEqual([
    'GET /                  web       2400 ms',
    '├─ 600 × SELECT users  db        1800 ms   ← 75 % of the time',
    `│    ${statement}`,
    '├─ 599 × GET           cache      599 ms',
    '└─ GET                 cache      1.0 ms  failed',
  ]);
  expect(traceOf(request, 'asked').spans[1]?.call).toMatchObject({
    statement,
    slowestPercent: 75,
    repeats: { count: 600, durationMs: 1_800 },
  });
});

test('concurrent repeats count overlapping time once, and their child calls are collapsed too', () => {
  const fanOut = times(3, () => tree('web>api', 'GET /price', [0, 100], [tree('api>db', 'SELECT', [10, 30])]));
  expect(requestText(tree('client>web', 'GET /', [0, 100], fanOut)).split('\n')).toEqual([
    'GET /              web      100 ms',
    '└─ 3 × GET /price  api      100 ms   ← 80 % of the time',
    '   └─ 3 × SELECT   db        20 ms',
  ]);
});

test.each([
  [{ from: ['web'], to: ['db'], bothWays: true }, 200],
  [{ from: ['db'], to: ['web'], bothWays: false }, 200],
  [{ from: ['web'], to: ['db'], bothWays: true, delayOn: 'both' }, 400],
  [{ from: ['db'], to: ['web'], bothWays: false, delayOn: 'requests' }, undefined],
])('a delay of 200 ms on %j is marked as %s, only on calls that it could have slowed', (ends, expected) => {
  const nodes = ['web', 'db'].map((node) => ({ node, role: 'service' }) as NodeSnapshot);
  const faults = [{ fault: 'link-1', spec: { kind: 'link', delayMs: 200, ...ends } } as ActiveFault];
  const request = tree(
    'client>web',
    'GET /',
    [0, 500],
    [tree('web>db', 'SELECT', [0, 5]), tree('web>db', 'SELECT', [5, 410])],
  );
  const marked = withInjectedDelays(request, { faults, nodes });
  expect([marked, ...marked.children].map(({ call }) => call.injectedDelayMs)).toEqual([
    undefined,
    undefined,
    expected,
  ]);
});
