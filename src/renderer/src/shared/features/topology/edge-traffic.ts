/** Computes the current traffic on each link of the graph from the latest measurements. */
import type { Connection } from '#core/shared/services/traffic.ts';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { wholePercent } from '#core/shared/format.ts';
import { forEachEdge } from '../../stores/samples-store.ts';
import type { Layout } from './layout.ts';
import type { Link, Pair } from './links.ts';

export type EdgeTraffic = {
  /** Total requests; on a replication link, total messages. */
  sent: number;
  /** `sent` as a rate per second. */
  rate: number;
  /** Messages per second that the callee sends without a request. */
  pushedRate: number;
  /** Whether the callee has sent messages other than responses. The link is then drawn with two arrowheads. */
  isTwoWay: boolean;
  inFlight: number;
  /** Percentages of recent requests that failed, and whose outcome is unknown. */
  failedPercent: number;
  unknownPercent: number;
  /** Median latency; null where it is not measured. */
  p50Ms: number | null;
  /** Set for a link of a Compose project that has neither an open connection nor recent requests. */
  isDisconnected: boolean;
};

export const NO_TRAFFIC: EdgeTraffic = {
  sent: 0,
  rate: 0,
  pushedRate: 0,
  isTwoWay: false,
  inFlight: 0,
  failedPercent: 0,
  unknownPercent: 0,
  p50Ms: null,
  isDisconnected: false,
};

/**
 * Sums the traffic of the connections that make up one link of a Compose project. A connection's request count includes
 * the messages that the server pushed, so those are subtracted.
 */
export function projectTraffic({
  kind,
  connections,
}: {
  kind: Link['kind'];
  connections: readonly Connection[];
}): EdgeTraffic {
  const sum = (value: (connection: Connection) => number): number =>
    connections.reduce((total, connection) => total + value(connection), 0);
  const pushed = sum((connection) => connection.pushed);
  const pushedRate = sum(({ pushedPerS = 0 }) => pushedPerS);
  const isClosed = sum(({ open }) => open) === 0;
  if (kind === 'replication') return { ...NO_TRAFFIC, sent: pushed, rate: pushedRate, isDisconnected: isClosed };
  const rate = Math.max(
    0,
    sum(({ requestsPerS, pushedPerS = 0 }) => requestsPerS - pushedPerS),
  );
  const percentOfRate = (perS: number): number => (rate === 0 ? 0 : wholePercent(perS / rate));
  const [busiest] = connections.filter(({ p50Ms }) => p50Ms !== null).sort((a, b) => b.requestsPerS - a.requestsPerS);
  return {
    sent: sum(({ requests }) => requests) - pushed,
    rate,
    pushedRate,
    isTwoWay: pushed > 0,
    inFlight: sum(({ waiting }) => waiting),
    failedPercent: percentOfRate(sum(({ failedPerS }) => failedPerS)),
    unknownPercent: percentOfRate(sum(({ unclearPerS }) => unclearPerS)),
    p50Ms: kind === 'calls' ? (busiest?.p50Ms ?? null) : null,
    isDisconnected: isClosed && rate + pushedRate === 0,
  };
}

type Totals = Pair & Pick<EdgeTraffic, 'sent' | 'rate' | 'inFlight'>;

/**
 * Sums a cluster's traffic for each ordered pair of graph elements. All nodes in a group count as one element. Pairs
 * without traffic are omitted.
 */
export function totalsBetweenElements({ elementOf }: Layout): Totals[] {
  // Nested maps avoid building a key for each of the thousands of edges in a large cluster.
  const byCaller = new Map<string, Map<string, Totals>>();
  forEachEdge((count, rate) => {
    const from = elementOf.get(count.from)?.id;
    const to = elementOf.get(count.to)?.id;
    if (from === undefined || to === undefined || count.sent === 0) return;
    const byCallee = byCaller.get(from) ?? new Map<string, Totals>();
    const totals = byCallee.get(to) ?? { from, to, sent: 0, rate: 0, inFlight: 0 };
    totals.sent += count.sent;
    totals.rate += rate;
    totals.inFlight += count.inFlight;
    byCaller.set(from, byCallee.set(to, totals));
  });
  return [...byCaller.values()].flatMap((byCallee) => [...byCallee.values()]);
}

/** Returns a function that gives the current traffic on a link of a cluster. */
export function clusterTraffic(layout: Layout): (link: Link) => EdgeTraffic {
  const totals = new Map(totalsBetweenElements(layout).map((pair) => [edgeName(pair), pair]));
  return ({ from, to, kind }) => {
    const forward = totals.get(edgeName({ from, to })) ?? NO_TRAFFIC;
    const reverse = (kind === 'peer' ? totals.get(edgeName({ from: to, to: from })) : undefined) ?? NO_TRAFFIC;
    return {
      ...NO_TRAFFIC,
      sent: forward.sent + reverse.sent,
      rate: forward.rate + reverse.rate,
      inFlight: forward.inFlight + reverse.inFlight,
      isTwoWay: kind === 'peer',
    };
  };
}
