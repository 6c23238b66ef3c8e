import { expect, test } from 'vitest';
import type { Connection } from '#core/shared/services/traffic.ts';
import type { LinkMark } from '../../parts/fault-marks.ts';
import { routeEdges } from './edge-routing.ts';
import { projectTraffic } from './edge-traffic.ts';
import { labelRequestOf, type EdgeState } from './edge-views.ts';
import { connection, linksIn, projectLayout } from './graph.testing.ts';
import type { Link } from './links.ts';

const DELAYED: LinkMark = {
  cut: null,
  links: [{ kind: 'link', from: ['api'], to: ['db'], bothWays: true, delayMs: 200, forMs: 30_000 }],
};

/** The complete label of an edge from `api` to `db` with one connection. */
function labelOf(figures: Partial<Connection>, state: Partial<EdgeState> = {}, kind: Link['kind'] = 'calls'): string[] {
  const links = linksIn('api>db', kind);
  const traffic = projectTraffic({ kind, connections: [connection('api', 'db', figures)] });
  const ordinary = {
    mark: null,
    comparison: undefined,
    selection: 'none',
    isDown: false,
    isBundled: false,
    isTransferring: false,
  } as const;
  return routeEdges(projectLayout(links), links)
    .flatMap((edge) => labelRequestOf({ edge, traffic, ...ordinary, ...state }, 1)?.variants[0]?.lines ?? [])
    .map(({ text }) => text);
}

test('figures have units', () => {
  expect(labelOf({})).toEqual(['10 req/s', 'p50 4.00 ms']);
});

test('pushed messages are shown beside the requests, or alone', () => {
  expect(labelOf({ requestsPerS: 12, pushedPerS: 2 })).toEqual(['10 req/s', '2.0 pushed/s', 'p50 4.00 ms']);
  expect(labelOf({ requestsPerS: 26, pushedPerS: 26 })).toEqual(['26 pushed/s']);
});

test('replication has a rate but no latency', () => {
  expect(labelOf({ requestsPerS: 35, pushedPerS: 34, p50Ms: 400 }, {}, 'replication')).toEqual(['34 msg/s']);
  expect(labelOf({ open: 0 }, {}, 'replication')).toEqual(['disconnected']);
});

test('monitoring is labelled only while selected', () => {
  expect(labelOf({}, {}, 'monitoring')).toEqual([]);
  expect(labelOf({}, { selection: 'near' }, 'monitoring')).toEqual(['10 req/s']);
});

test('an edge in a bundle is labelled only while selected or faulted', () => {
  expect(labelOf({}, { isBundled: true })).toEqual([]);
  expect(labelOf({}, { isBundled: true, selection: 'selected' })).toEqual(['10 req/s', 'p50 4.00 ms']);
  expect(labelOf({}, { isBundled: true, mark: DELAYED })).toEqual(['+200 ms']);
});

test('an edge that the selection does not touch is labelled only if it fails', () => {
  expect(labelOf({}, { selection: 'far' })).toEqual([]);
  expect(labelOf({ failedPerS: 10 }, { selection: 'far' })).toEqual(['100 % fail', '10 req/s']);
});

test('during a fault, only a noticeable change of latency is shown', () => {
  expect(labelOf({}, { mark: DELAYED, comparison: { beforeMs: 4, nowMs: 216 } })).toEqual(['+200 ms', '4.00 → 216 ms']);
  expect(labelOf({}, { comparison: { beforeMs: 4, nowMs: 6 } })).toEqual(['10 req/s', 'p50 4.00 ms']);
});

test('a missing latency shows "no response" only while requests are in flight', () => {
  const silent = { comparison: { beforeMs: 87, nowMs: null } };
  expect(labelOf({ requestsPerS: 0 }, silent)).toEqual([]);
  expect(labelOf({ requestsPerS: 0, waiting: 3 }, silent)).toEqual(['no response']);
});

test('an edge to a dead node shows only calls that fail', () => {
  const down = { isDown: true, comparison: { beforeMs: 87, nowMs: 900 } };
  expect(labelOf({}, down)).toEqual([]);
  expect(labelOf({ failedPerS: 10 }, down)).toEqual(['100 % fail', '10 req/s']);
});
