import { expect, test } from 'vitest';
import type { TapFlow, TapReport } from '#protocol/tap.ts';
import {
  connectionsOf,
  NO_TRAFFIC,
  withoutKnown,
  withoutMisattributed,
  withoutNode,
  withReport,
} from './traffic-tracker.ts';
import { OUTSIDE } from '../../shared/services/traffic.ts';

const flow = (change: Partial<TapFlow>): TapFlow => ({
  direction: 'in',
  transport: 'tcp',
  peer: '10.0.0.2',
  port: 8000,
  group: null,
  protocol: 'http',
  open: 1,
  waiting: 0,
  opened: 1,
  refused: 0,
  reset: 0,
  requestBytes: 100,
  responseBytes: 900,
  requests: 5,
  pushed: 0,
  errors: 1,
  unclear: 0,
  latency: [[200, 5]],
  commands: [],
  beat: null,
  ...change,
});
const report = (flows: TapFlow[]): TapReport => ({
  type: 'report',
  atMs: 0,
  flows,
  failedHosts: [],
  sampledOneIn: 1,
  missed: 0,
  faults: [],
});
const ADDRESSES: Record<string, string> = { '10.0.0.2': 'web', '10.0.0.3': 'api', '10.0.0.9': 'host' };
const book = {
  nodeAt: (address: string) => ADDRESSES[address] ?? null,
  publishedAt: (port: number) => (port === 8989 ? { node: 'api', port: 8000 } : null),
  isTapped: (node: string) => node !== 'host',
  hasReusedAddress: (node: string) => node === 'heir',
  isFormer: () => false,
  hasChangedOwner: (address: string) => address === '10.0.0.3',
};

function after(...reports: { node: string; nowMs: number; flows: TapFlow[] }[]) {
  let traffic = NO_TRAFFIC;
  for (const { node, nowMs, flows } of reports)
    ({ traffic } = withReport(traffic, { node, nowMs, report: report(flows) }, book));
  return traffic;
}
const named = (traffic: typeof NO_TRAFFIC, nowMs: number) =>
  connectionsOf(traffic, nowMs).map(({ from, to, requests }) => [from, to, requests]);

test('a connection that both ends report is counted once, from caller to callee', () => {
  const traffic = after(
    { node: 'api', nowMs: 0, flows: [flow({})] },
    { node: 'web', nowMs: 0, flows: [flow({ direction: 'out', peer: '10.0.0.3' })] },
  );
  expect(named(traffic, 0)).toEqual([['web', 'api', 5]]);
});

test("unanswered calls to an address's previous owner are not attributed to its new owner", () => {
  const silent = { responseBytes: 0, errors: 0, latency: [] };
  const refused = flow({ ...silent, open: 0, opened: 0, requests: 0, refused: 1 });
  const traffic = after(
    { node: 'heir', nowMs: 0, flows: [flow(silent), flow({ peer: '10.0.0.3' })] },
    { node: 'api', nowMs: 0, flows: [refused] },
  );
  expect(named(traffic, 0)).toEqual([
    ['api', 'heir', 5],
    ['web', 'api', 1],
  ]);
});

test('calls to a reassigned address are removed from its previous owner, unless it responded', () => {
  const out = { direction: 'out', peer: '10.0.0.9' } as const;
  const refused = flow({ ...out, responseBytes: 0, errors: 0, latency: [], opened: 0, requests: 0, refused: 1 });
  const left = (calls: TapFlow) =>
    named(withoutMisattributed(after({ node: 'web', nowMs: 0, flows: [calls] }), 'host', '10.0.0.9'), 0);
  expect(left(refused)).toEqual([]);
  expect(left(flow(out))).toEqual([['web', 'host', 5]]);
});

test('incomplete and sampled reports are flagged only for their own period', () => {
  const reports = [{ missed: 3 }, { sampledOneIn: 4 }, {}];
  let traffic = NO_TRAFFIC;
  const seen = reports.map((change, index) => {
    const nowMs = index * 5_000;
    const flows = [flow({ unclear: change.missed ?? 0 })];
    ({ traffic } = withReport(traffic, { node: 'api', nowMs, report: { ...report(flows), ...change } }, book));
    return connectionsOf(traffic, nowMs)[0];
  });
  expect(seen).toMatchObject([
    { isIncomplete: true, unclearPerS: 3, sampledOneIn: 1 },
    { isIncomplete: false, unclearPerS: 0, sampledOneIn: 4 },
    { isIncomplete: false, sampledOneIn: 1 },
  ]);
});

test('an untapped node is seen through its callers, and unknown addresses are external', () => {
  const traffic = after({
    node: 'web',
    nowMs: 0,
    flows: [
      flow({ direction: 'out', peer: '10.0.0.9', port: 5432 }),
      flow({ peer: '192.168.1.7' }),
      flow({ peer: '192.168.1.8' }),
    ],
  });
  expect(named(traffic, 0)).toEqual([
    [OUTSIDE, 'web', 10],
    ['web', 'host', 5],
  ]);
});

test('rates cover the latest period, and totals the whole run', () => {
  const traffic = after(
    { node: 'api', nowMs: 0, flows: [flow({ latency: [[255, 5]] })] },
    { node: 'api', nowMs: 10_000, flows: [flow({ errors: 0 })] },
  );
  const [connection] = connectionsOf(traffic, 10_000);
  expect(connection).toMatchObject({
    requests: 10,
    failed: 1,
    requestsPerS: 0.5,
    failedPerS: 0,
    p50Ms: 0.2,
    p99Ms: 0.2,
  });
  expect(connectionsOf(traffic, 40_000)[0]).toMatchObject({ open: 0, requestsPerS: 0, p50Ms: 0.2 });
});

test('a refused connection counts as an additional, failed request', () => {
  const [connection] = connectionsOf(after({ node: 'api', nowMs: 0, flows: [flow({ errors: 0, refused: 5 })] }), 0);
  expect(connection).toMatchObject({ requests: 10, failed: 5 });
});

test('a multicast message is attributed to its receivers, not to the group', () => {
  const multicast = { transport: 'udp', protocol: 'udp', group: '224.1.1.1', port: 5008 } as const;
  const traffic = after(
    { node: 'web', nowMs: 0, flows: [flow({ ...multicast, direction: 'out', peer: '224.1.1.1' })] },
    { node: 'api', nowMs: 0, flows: [flow(multicast)] },
  );
  expect(connectionsOf(traffic, 0)).toMatchObject([{ from: 'web', to: 'api', group: '224.1.1.1' }]);
});

test('heartbeats that stop are kept and marked as missing', () => {
  const beat = { from: 'caller', intervalMs: 1_000, lastSeenMs: 0 } as const;
  const traffic = after(
    { node: 'api', nowMs: 1_000, flows: [flow({ beat })] },
    { node: 'api', nowMs: 9_000, flows: [flow({ requests: 0 })] },
  );
  expect(connectionsOf(traffic, 9_000)[0]?.heartbeats).toMatchObject({ everyMs: 1_000, isMissing: true });
});

test('relayed requests are not heartbeats, however regular they are', () => {
  const beat = { from: 'caller', intervalMs: 1_000, lastSeenMs: 0 } as const;
  const traffic = after(
    { node: 'api', nowMs: 1_000, flows: [flow({ beat })] },
    { node: 'web', nowMs: 1_100, flows: [flow({ direction: 'out', peer: '10.0.0.3', beat: 'relayed' })] },
    { node: 'api', nowMs: 2_000, flows: [flow({ beat })] },
  );
  expect(connectionsOf(traffic, 2_000)).toMatchObject([{ from: 'web', to: 'api', requests: 10, heartbeats: null }]);
  const { traffic: alone } = withReport(
    traffic,
    { node: 'web', nowMs: 9_000, report: report([flow({ direction: 'out', peer: '10.0.0.3', beat })]) },
    book,
  );
  const { traffic: beating } = withReport(alone, { node: 'api', nowMs: 9_100, report: report([flow({ beat })]) }, book);
  expect(connectionsOf(beating, 9_100)[0]?.heartbeats).toMatchObject({ everyMs: 1_000 });
});

test('removing a node removes its connections', () => {
  expect(named(withoutNode(after({ node: 'api', nowMs: 0, flows: [flow({})] }), 'web'), 0)).toEqual([]);
});

test('external traffic is dropped once its address is known to belong to the project', () => {
  const flows = [flow({ peer: '10.0.0.7' }), flow({ peer: '192.168.1.7', port: 9000 }), flow({})];
  const traffic = after({ node: 'api', nowMs: 0, flows });
  expect(
    named(
      withoutKnown(traffic, (address) => (address === '10.0.0.7' ? 'worker' : null)),
      0,
    ),
  ).toEqual([
    [OUTSIDE, 'api', 5],
    ['web', 'api', 5],
  ]);
});

test('pushed messages count towards the request rate, and are also reported separately', () => {
  const [connection] = connectionsOf(after({ node: 'api', nowMs: 0, flows: [flow({ pushed: 4, waiting: 2 })] }), 0);
  expect(connection).toMatchObject({ requests: 5, pushed: 4, requestsPerS: 5, pushedPerS: 4, waiting: 2 });
});

test("a host-network client's call to a published port is attributed to the container behind it", () => {
  const calls = { node: 'host', nowMs: 0, flows: [flow({ direction: 'out', peer: 'machine', port: 8989 })] };
  const arrives = { node: 'api', nowMs: 0, flows: [flow({ peer: '172.18.0.1' })] };
  for (const reports of [
    [calls, arrives],
    [arrives, calls],
  ])
    expect(named(after(...reports), 0)).toEqual([['host', 'api', 5]]);
  // Another caller uses that port too.
  const others = { node: 'api', nowMs: 0, flows: [flow({ peer: '172.18.0.1', requests: 20 })] };
  expect(named(after(calls, others), 0)).toEqual([
    [OUTSIDE, 'api', 20],
    ['host', 'api', 5],
  ]);
  const elsewhere = { ...calls, flows: [flow({ direction: 'out', peer: 'machine', port: 22 })] };
  expect(named(after(elsewhere), 0)).toEqual([['host', OUTSIDE, 5]]);
});

test('one scrape every 15 s has a steady rate of 0.07/s and keeps its command, until it stops', () => {
  const commands = [{ name: 'GET /metrics', requests: 1, errors: 0, latency: [[200, 1]] as [number, number][] }];
  const scrape = flow({ requests: 1, errors: 0, latency: [[200, 1]], commands });
  const scrapes = (count: number) =>
    after(...Array.from({ length: count }, (_, index) => ({ node: 'api', nowMs: index * 15_000, flows: [scrape] })));
  const command = { name: 'GET /metrics', p50Ms: expect.any(Number) };
  expect(connectionsOf(scrapes(1), 10_000)).toMatchObject([{ requestsPerS: 0, commands: [command] }]);
  for (const count of [2, 3, 9])
    for (const sinceScrapeMs of [0, 4_000, 14_900]) {
      const [connection] = connectionsOf(scrapes(count), (count - 1) * 15_000 + sinceScrapeMs);
      expect(connection).toMatchObject({ requestsPerS: expect.closeTo(1 / 15, 3), commands: [command] });
    }
  expect(connectionsOf(scrapes(2), 15_000 + 46_000)).toMatchObject([{ requestsPerS: 0 }]);
});

test('steady traffic after rare traffic is measured over 5 s, and shows nothing once it stops', () => {
  const times = [0, 60_000, ...Array.from({ length: 40 }, (_, index) => 120_000 + index * 250)];
  const traffic = after(...times.map((nowMs) => ({ node: 'api', nowMs, flows: [flow({})] })));
  expect(connectionsOf(traffic, 129_750)).toMatchObject([{ requestsPerS: 20 }]);
  expect(connectionsOf(traffic, 135_000)).toMatchObject([{ requestsPerS: 0, p50Ms: null }]);
});

test("a socket left open by an address's previous owner is not attributed to the new owner", () => {
  const stale = flow({ peer: '10.0.0.3', opened: 0, requests: 0, requestBytes: 0, errors: 0, reset: 1 });
  expect(named(after({ node: 'redis', nowMs: 0, flows: [stale] }), 0)).toEqual([]);
  const used = after({ node: 'redis', nowMs: 1_000, flows: [flow({ peer: '10.0.0.3' })] });
  expect(named(used, 1_000)).toEqual([['api', 'redis', 5]]);
  // Calls that began after the new owner started are attributed to the new owner.
  expect(named(withoutMisattributed(used, 'api', '10.0.0.3', 500), 1_000)).toEqual([]);
  expect(named(withoutMisattributed(used, 'api', '10.0.0.3', 2_000), 1_000)).toHaveLength(1);
});

test('a request counts once, even if its socket opened during an earlier report', () => {
  const totalOf = (...counts: Partial<TapFlow>[]) => {
    const idle = { opened: 0, requests: 0, errors: 0 };
    const reports = counts.map((one, index) => ({ node: 'api', nowMs: index, flows: [flow({ ...idle, ...one })] }));
    return connectionsOf(after(...reports), counts.length)[0]?.requests;
  };
  expect(totalOf({ opened: 1 }, { requests: 1, open: 0 })).toBe(1);
  // The socket table was read before it opened.
  expect(totalOf({ opened: 1, open: 0 }, { requests: 1, open: 0 })).toBe(1);
  expect(totalOf({ opened: 1 }, {}, { requests: 3 }, { requests: 1 })).toBe(4);
  expect(totalOf({ opened: 1 }, { opened: 1, requests: 1 }, { requests: 1 })).toBe(2);
  // A socket that closes unused, as a TCP health check does, is a request of its own.
  expect(totalOf({ opened: 1 }, { open: 0 }, { opened: 1, requests: 2 })).toBe(3);
});

test('a quiet connection between two nodes stays, unless it only ever failed', () => {
  const flows = [flow({ open: 0 }), flow({ open: 0, port: 81, errors: 5 }), flow({ open: 0, peer: '192.168.0.1' })];
  const { traffic } = withReport(NO_TRAFFIC, { node: 'api', report: report(flows), nowMs: 0 }, book);
  const later = withReport(traffic, { node: 'api', report: report([]), nowMs: 3_600_000 }, book).traffic;
  expect(connectionsOf(later, 3_600_000)).toMatchObject([{ from: 'web', to: 'api', port: 8000, requestsPerS: 0 }]);
});
