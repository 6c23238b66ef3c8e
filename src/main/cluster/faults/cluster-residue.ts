/** Looks for what healed faults have left behind in the built-in cluster. */
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { edgeName, areConnected } from '#core/shared/faults/fault-rules.ts';
import type { Measure } from '#core/shared/faults/fault.ts';
import { monitorOf } from '#core/shared/state/node-names.ts';
import { median } from '#core/shared/statistics.ts';
import type { ClusterSession } from '../supervisor/session.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { type DirectedEdge, type EdgePings, pingEdges } from './edge-pings.ts';
import { measurePauseState } from '../../shared/faults/verify-cleanup.ts';

const PACE = { count: 3, spacingMs: 10, timeoutMs: 1_000 };

/** Maximum number of nodes that are queried for their fault rules at once. */
const QUERY_CONCURRENCY = 16;

/** Checks that no node is paused or has a fault rule, and that pings succeed on every edge. Skips stopped nodes. */
export async function clusterResidue(session: ClusterSession, journal: Journal): Promise<Measure[]> {
  return [
    ...(await checkPauses(session)),
    ...(await checkRules(session, journal)),
    ...(await measureConnectivity(session, journal)),
  ];
}

async function checkPauses({ engine, state }: ClusterSession): Promise<Measure[]> {
  const { cluster, run } = state.file;
  const ownNodes = (await engine.list()).filter((node) => node.cluster === cluster && node.run === run);
  return ownNodes.map((node) => measurePauseState(node.node, node.state, 0));
}

const liveNodes = (journal: Journal): NodeSnapshot[] =>
  journal.snapshot().nodes.filter(({ engineState }) => engineState === 'running' || engineState === 'paused');

async function checkRules(session: ClusterSession, journal: Journal): Promise<Measure[]> {
  const nodes = liveNodes(journal);
  const checks: Measure[] = [];
  for (let at = 0; at < nodes.length; at += QUERY_CONCURRENCY) {
    const queries = nodes.slice(at, at + QUERY_CONCURRENCY).map(async ({ node }): Promise<Measure> => {
      const found = await session.sendFaultCommand(node, { do: 'list' }).then(
        (response) => response.rules.length,
        () => null,
      );
      return { subject: node, quantity: 'rules', asked: 0, found, ok: found === null ? null : found === 0 };
    });
    checks.push(...(await Promise.all(queries)));
  }
  return checks;
}

/**
 * Pings each pair of running nodes whose roles communicate. A missing connection between a node and its monitor (the
 * master or the headnode) fails the check. Other pairs without a connection are skipped.
 */
async function measureConnectivity(session: ClusterSession, journal: Journal): Promise<Measure[]> {
  const nodes = liveNodes(journal);
  const pairs = nodes.flatMap((a, at) =>
    nodes.slice(at + 1).flatMap((b): (DirectedEdge & { isNeeded: boolean })[] => {
      if (!areConnected(a.role, b.role)) return [];
      const isNeeded = monitorOf(a.role) === b.node || monitorOf(b.role) === a.node;
      return [{ from: a.node, to: b.node, isNeeded }];
    }),
  );
  const pingsByEdge = await pingEdges(pairs, PACE, (node, command) => session.sendFaultCommand(node, command));
  return pairs.flatMap((pair): Measure[] => {
    const pings: EdgePings | undefined = pingsByEdge.get(edgeName(pair));
    const roundTripMs = median(pings?.roundTripsMs ?? []);
    if (pings === undefined && !pair.isNeeded) return [];
    return [
      { subject: edgeName(pair), quantity: 'round-trip-ms', asked: null, found: roundTripMs, ok: roundTripMs !== null },
    ];
  });
}
