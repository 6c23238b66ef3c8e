/**
 * Traffic patterns of real applications: pages with many calls, connection pools, failover, DNS caches and slow
 * pollers.
 */
import { describe, expect, test } from 'vitest';
import type { ObservedRequest } from '../compose/requests.ts';
import { TOLERANCES } from '../statistics.ts';
import type { TimeRange } from './evidence.ts';
import {
  AFTER,
  BEFORE,
  DURING,
  every,
  evidence,
  healthyTraffic,
  kinds,
  READ,
  request,
  SITE,
  textOf,
} from './evidence.testing.ts';
import { RESILIENCE_FAULTS } from './faults.ts';
import { lanesOf } from './lanes.ts';
import { englishText, message } from './messages.ts';
import { recoveryTimeoutMs } from './recovery.ts';
import { findingsOf, type ConnectionRow } from './report.ts';
import { NormalTraffic } from './steady-state.ts';
import { patternOf, type Flow } from './traffic-pattern.ts';
import { faultStartMs, inconclusiveCell } from './verdict.ts';

const { slow, hung, refused, restarted } = RESILIENCE_FAULTS;

test('a page with 60 sequential calls is allowed to finish, and its delay is exact', () => {
  const until = (endMs: number) => {
    const during = { startMs: 3_000, endMs };
    const pages = every(200, during, (atMs) => request(SITE, atMs, 12_020));
    const calls = every(50, during, (atMs) => request(READ, atMs, 201));
    const origins = [{ name: 'GET /shop', from: '(outside)', to: 'web', share: 1, calls: 60 }];
    const after = { startMs: endMs, endMs: endMs + 1_000 };
    return evidence([...healthyTraffic(), ...pages, ...calls], { origins, during, after });
  };
  expect([8_000, 16_000].map((endMs) => slow.hasEnoughEvidence(until(endMs)))).toEqual([false, true]);
  expect(textOf(slow.evaluate(until(8_000)))).toBe('GET /shop at least +5.0 s');
  expect(textOf(slow.evaluate(until(16_000)))).toBe('GET /shop +12 s (601.0 ×); 60 calls in a row');
});

test.each([
  [404, ['misleading-status']],
  [303, ['misleading-status']],
  [429, []],
  [503, []],
])('an outage that shows as %i gives the findings %j', (status, expected) => {
  const pages = (range: TimeRange, code: number) =>
    every(100, range, (atMs) => ({ ...request(SITE, atMs, 5, code >= 500 ? 'error' : 'answered'), status: code }));
  const reads = [BEFORE, AFTER].flatMap((range) => every(100, range, (atMs) => request(READ, atMs, 1)));
  const refusals = every(100, DURING, (atMs) => request({ ...READ, command: null }, atMs, 0, 'refused'));
  const cell = refused.evaluate(evidence([...pages(BEFORE, 200), ...pages(DURING, status), ...reads, ...refusals]));
  expect([kinds(cell), cell.operations[0]?.state]).toEqual([expected, 'fails']);
});

test('a changed status is found although most requests are still waiting', () => {
  const page = (atMs: number, ms: number, status: number) => ({ ...request(SITE, atMs, ms), status });
  const pages = [
    ...every(100, BEFORE, (atMs) => page(atMs, 5, 200)),
    ...every(100, DURING, (atMs) => (atMs < 4_000 ? page(atMs, 5, 404) : page(atMs, 10_000, 200))),
  ];
  expect(kinds(refused.evaluate(evidence([...pages, request(READ, AFTER.startMs, 1)])))).toEqual(['misleading-status']);
});

test('a delay is detected despite the high latency of a slow page', () => {
  const stateOf = (beforeMs: number, duringMs: number) => {
    const pages = [
      ...every(200, BEFORE, (at) => request(SITE, at, beforeMs)),
      ...every(200, DURING, (at) => request(SITE, at, duringMs)),
    ];
    const calls = every(200, DURING, (atMs) => request(READ, atMs, 201));
    return slow.evaluate(evidence([...pages, ...calls])).state;
  };
  expect([stateOf(1_000, 1_200), stateOf(1_000, 990), stateOf(50, 50)]).toEqual(['slower', 'unclear', 'fine']);
});

test('the check is inconclusive if the reference period is slower than the fault period', () => {
  const stateOf = (beforeMs: number) => {
    const before = { startMs: -60_000, endMs: 3_000 };
    const pages = [
      ...every(200, { startMs: -60_000, endMs: -50_000 }, (at) => request(SITE, at, beforeMs)),
      ...every(200, { startMs: 3_000, endMs: 9_000 }, (at) => request(SITE, at, 3_200)),
    ];
    const calls = every(200, { startMs: 3_000, endMs: 9_000 }, (at) => request(READ, at, 3_000, 'gave-up'));
    return RESILIENCE_FAULTS.hung.evaluate(evidence([...pages, ...calls, ...healthyTraffic(AFTER)], { before })).state;
  };
  expect([stateOf(200), stateOf(38_000)]).toEqual(['slower', 'unclear']);
});

test('draining a pool of dead connections is not a retry storm, but as many new connections are', () => {
  const pages = every(1_000, DURING, (atMs) => request(SITE, atMs, 20, 'error'));
  const kindsWith = (outcome: 'reset' | 'refused') => {
    const tries = every(1, { startMs: 3_000, endMs: 3_120 }, (atMs) => request(READ, atMs, 0, outcome));
    return kinds(refused.evaluate(evidence([...healthyTraffic(), ...pages, ...tries, ...healthyTraffic(AFTER)])));
  };
  expect([kindsWith('reset'), kindsWith('refused')]).toEqual([[], ['retry-storm']]);
});

describe('a client of a replicated store', () => {
  const calls = (to: string, command: string, range: TimeRange) =>
    every(100, range, (atMs) => request({ from: 'web', to, command, protocol: 'redis' }, atMs, 1));
  const normal = [...calls('store', 'SET', BEFORE), ...calls('replica', 'GET', BEFORE)];
  const moved = calls('replica', 'SET', AFTER);
  const onlyReads = [...calls('replica', 'GET', AFTER), ...calls('replica', 'PING', AFTER)];

  test('recovers when its writes succeed at another member, but not when only its normal reads do', () => {
    expect(textOf(restarted.evaluate(evidence([...normal, ...moved])))).toBe('recovers at replica after 1 ms');
    expect(kinds(restarted.evaluate(evidence([...normal, ...onlyReads])))).toEqual(['no-recovery']);
  });

  test('is in a steady state after that failover', () => {
    const traffic = new NormalTraffic({ range: BEFORE, requests: normal, messages: [] });
    const abnormal = (requests: ObservedRequest[]) =>
      traffic.abnormalIn({ range: AFTER, requests, messages: [] }, TOLERANCES.notSettled).map(({ to }) => to);
    expect([abnormal([...onlyReads, ...moved]), abnormal(onlyReads)]).toEqual([[], ['store']]);
  });
});

test('a client that reconnects, but only pings, has not recovered', () => {
  const calls = (command: string, range: TimeRange) =>
    every(100, range, (atMs) => request({ ...READ, command }, atMs, 1));
  const kindsAfter = (normal: string) =>
    kinds(restarted.evaluate(evidence([...calls(normal, BEFORE), ...calls('PING', AFTER)])));
  expect([kindsAfter('GET'), kindsAfter('PING')]).toEqual([['no-recovery'], []]);
});

test("a callee's reset of hung connections does not count as the caller's timeout", () => {
  const stateWith = (outcome: 'reset' | 'gave-up') => {
    const pages = every(2_000, DURING, (atMs) => request(SITE, atMs, 1_010, 'error'));
    const calls = every(2_000, DURING, (atMs) => request(READ, atMs + 5, 1_000, outcome));
    return hung.evaluate(evidence([...healthyTraffic(), ...pages, ...calls, ...healthyTraffic(AFTER)])).state;
  };
  expect([stateWith('reset'), stateWith('gave-up')]).toEqual(['unclear', 'broken']);
});

test('a caller is not to blame for a callee that does not come up again', () => {
  const tries = every(1_000, AFTER, (atMs) => request(READ, atMs, 900, 'unanswered'));
  const exits = [{ service: 'store', exitCode: 1, atMs: AFTER.startMs }];
  expect(textOf(restarted.evaluate(evidence([...healthyTraffic(), ...tries], { exits })))).toBe(
    'the service did not come back in time',
  );
});

test('silence is not a weak spot if no call was made during the fault, or if the calls are background work', () => {
  const normal = every(100, BEFORE, (atMs) => request(READ, atMs, 1));
  expect(refused.evaluate(evidence(normal))).toMatchObject({ state: 'unclear', weaknesses: [] });
  const pages = [BEFORE, AFTER].flatMap((range) => every(100, range, (atMs) => request(SITE, atMs, 5)));
  const seen = evidence([...normal, ...pages, request(READ, DURING.startMs, 1, 'refused')]);
  const background = [{ name: READ.command, from: 'web', to: 'store', share: 1, calls: 1 }];
  expect([seen, { ...seen, origins: background }].map((one) => kinds(refused.evaluate(one)))).toEqual([
    ['no-recovery'],
    [],
  ]);
});

test('a waiting long poll is not a missing timeout', () => {
  const during = { startMs: 3_000, endMs: 40_000 };
  const after = { startMs: 40_000, endMs: 41_000 };
  const seen = evidence([request(READ, 3_100, 37_000)], { during, after });
  expect(kinds(hung.evaluate(seen))).toEqual(['no-timeout']);
  expect(hung.evaluate({ ...seen, longPolls: new Set([READ.command]) })).toMatchObject({
    state: 'unclear',
    weaknesses: [],
  });
});

test('a session lost in a restart is distinguished from an outage', () => {
  const sample = (range: TimeRange, status: number) => ({
    range,
    requests: every(200, range, (atMs) => ({ ...request(SITE, atMs, 5), status })),
    messages: [],
  });
  const normal = new NormalTraffic(sample(BEFORE, 200));
  expect([303, 404, 200].map((status) => normal.describeLostLogins(sample(AFTER, status)))).toEqual([
    'GET /shop (200 → 303)',
    null,
    null,
  ]);
});

test("a stale address is reported if the caller's last attempt used it, even if no packets follow", () => {
  const stale = {
    ...request({ ...READ, command: null }, DURING.endMs - 4_000, 3_000, 'unanswered'),
    isAstray: true as const,
  };
  expect(textOf(restarted.evaluate(evidence([...healthyTraffic(), stale])))).toMatch(/^still calls the old address/);
});

test('the recovery timeout for a stale address outlasts a 30 s DNS cache', () => {
  const stale = { ...request({ ...READ, command: null }, AFTER.startMs, 3_000, 'unanswered'), isAstray: true as const };
  expect(recoveryTimeoutMs(evidence([...healthyTraffic(), stale]))).toBeGreaterThan(40_000);
});

describe('a poller', () => {
  const observed = { startMs: 0, endMs: 32_000 };
  const pattern = (flows: Partial<Record<Flow, number[]>>) =>
    patternOf(new Map(Object.entries(flows) as [Flow, number[]][]), observed);
  const everySecond = (fromS: number) => Array.from({ length: 32 - fromS }, (_, index) => (fromS + index) * 1_000);

  test('has a polling interval only if it was seen to repeat', () => {
    expect(pattern({ calls: [4_000, 4_010, 19_000, 19_010] })).toEqual({ flows: ['calls'], intervalMs: 14_990 });
    expect(pattern({ calls: [4_000, 4_010] }).intervalMs).toBeNull();
  });

  test('is not confused with a consumer that started late and sends a rare keepalive', () => {
    expect(pattern({ pushed: everySecond(15), calls: [15_000] })).toEqual({ flows: ['pushed'], intervalMs: 1_000 });
  });

  const during = { startMs: 40_000, endMs: 62_000 };
  const polled = (...requests: ObservedRequest[]) =>
    evidence([request(READ, 4_000, 10), ...requests], {
      traffic: { flows: ['calls'], intervalMs: 15_000 },
      origins: [{ name: 'GET /items', from: 'web', to: 'store', share: 1, calls: 1 }],
      before: observed,
      during,
      after: { startMs: during.endMs, endMs: 130_000 },
    });

  test('gets its verdict from a single request', () => {
    expect(textOf(slow.evaluate(polled(request(READ, 49_000, 210))))).toBe('GET /items +200 ms (21.0 ×)');
    const timedOut = request(READ, 49_000, 10_000, 'gave-up');
    expect(textOf(hung.evaluate(polled(timedOut, request(READ, 64_000, 10))))).toBe('times out after 10 s');
    expect(hung.evaluate(polled(timedOut))).toMatchObject({ state: 'unclear', weaknesses: [] });
    for (const fault of [slow, hung, refused]) expect(fault.evaluate(polled()).state).toBe('unclear');
  });

  test('has not recovered just because the call that the fault held back succeeds', () => {
    const released = request(READ, 49_000, during.endMs - 49_000 + 10);
    const recoveredMs = (...calls: ObservedRequest[]) => hung.evaluate(polled(released, ...calls)).recoveredMs;
    expect([recoveredMs(), recoveredMs(request(READ, during.endMs + 5_000, 10))]).toEqual([null, 5_010]);
  });

  test('is not missed when it calls before the fault is confirmed', () => {
    const calls = [request(READ, 100, 10), request(READ, 900, null, 'waiting')];
    expect(faultStartMs(hung, calls, { startMs: 0, endMs: 3_000 })).toBe(110);
  });

  test('has a lane for each target, unless its calls are frequent', () => {
    const lanes = (intervalMs: number) => {
      const edge = (from: string, to: string, root = { from, to }) => ({
        from,
        to,
        port: 80,
        origins: [{ ...root, name: 'GET /metrics', share: 1, calls: 1 }],
        traffic: { flows: ['calls' as const], intervalMs },
      });
      const scrape = edge('prometheus', 'exporter');
      const edges = [scrape, edge('prometheus', 'node'), edge('exporter', 'db', scrape)];
      return lanesOf(edges).map((lane) => lane.map(({ to }) => to));
    };
    expect(lanes(15_000)).toEqual([['exporter', 'db'], ['node']]);
    expect(lanes(200)).toEqual([['exporter', 'node', 'db']]);
  });
});

test('findings are grouped by kind, the most harmful first', () => {
  const said = message('resilience.said.few');
  const row = (to: string, kind: 'no-timeout' | 'no-recovery'): ConnectionRow => ({
    from: 'web',
    to,
    port: 80,
    protocol: 'http',
    origins: [],
    cells: (['hung', 'refused'] as const).map((fault) => ({
      ...inconclusiveCell(fault, said),
      weaknesses: [{ kind, said }],
    })),
  });
  const groups = findingsOf({ rows: [row('a', 'no-timeout'), row('b', 'no-recovery'), row('c', 'no-timeout')] });
  expect(groups.map(({ title, weaknesses }) => [englishText(title), weaknesses.map(({ edge }) => edge.to)])).toEqual([
    ['No recovery', ['b']],
    ['Long or missing timeout', ['a', 'c']],
  ]);
});
