/**
 * Verifies that healed faults have left no paused node or fault rule behind, and records the result. If the checks are
 * inconclusive, the result's `clean` is null and `unknown` gives the reason.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { toOrreryError } from '#protocol/errors.ts';
import type { FaultsHealed } from '#contract/inputs.ts';
import type { NodeSnapshot } from '#core/state/cluster-snapshot.ts';
import { edgeName, areConnected } from '#core/faults/fault-rules.ts';
import type { Measure } from '#core/faults/fault.ts';
import { monitorOf } from '#core/state/node-names.ts';
import { median } from '#core/statistics.ts';
import type { ClusterSession } from '../cluster/session.ts';
import type { Journal } from '../store/journal.ts';
import { type DirectedEdge, type EdgePings, pingEdges } from './edge-pings.ts';

export type CleanupResult = Omit<FaultsHealed, 'healed' | 'othersOn' | 'down'>;

/**
 * How long a failing cleanup check is retried. Nodes that were declared dead during the fault need time to reconnect
 * (up to 2 s) and rejoin.
 */
const LIMIT_MS = 15_000;
const POLL_MS = 250;
const PACE = { count: 3, spacingMs: 10, timeoutMs: 1_000 };
/** Maximum number of nodes that are queried for their fault rules at once. */
const QUERY_CONCURRENCY = 16;

/** Repeats the check until it passes or `limitMs` elapses, and records the result in the journal. */
export async function verifyCleanup(
  journal: Journal,
  check: () => Promise<Measure[]>,
  limitMs = LIMIT_MS,
): Promise<CleanupResult> {
  const result = await checkUntilClean(check, limitMs);
  journal.record({ type: 'faults-proved', ...result });
  return result;
}

async function checkUntilClean(check: () => Promise<Measure[]>, limitMs: number): Promise<CleanupResult> {
  try {
    const giveUpAtMs = performance.now() + limitMs;
    for (;;) {
      const checks = await check();
      const result = evaluate(checks);
      if (result.clean === true || performance.now() >= giveUpAtMs) return result;
      await delay(POLL_MS);
    }
  } catch (error) {
    return { clean: null, unknown: toOrreryError(error).message, checks: [] };
  }
}

/**
 * Combines the checks into a verdict. The system counts as clean only if there was at least one check and all of them
 * passed.
 */
function evaluate(checks: Measure[]): CleanupResult {
  if (checks.some(({ ok }) => ok === false)) return { clean: false, unknown: null, checks };
  const undecided = checks.filter(({ ok }) => ok === null);
  // A check is undecided for one of two reasons: another Orrery process has rules on the node (`other-rules`), or the
  // node's rules could not be read.
  const unreadable = undecided.filter(({ quantity }) => quantity !== 'other-rules');
  const names = (measures: Measure[]) => measures.map(({ subject }) => subject).join(', ');
  const unknown = (reason: string): CleanupResult => ({ clean: null, unknown: reason, checks });
  if (unreadable.length > 0) return unknown(`the rules of ${names(unreadable)} could not be read`);
  if (undecided.length > 0) return unknown(`another Orrery process has faults on ${names(undecided)}`);
  return checks.length === 0 ? unknown('there is no node to check') : { clean: true, unknown: null, checks };
}

/** Checks that no node is paused or has a fault rule, and that pings succeed on every edge. Skips stopped nodes. */
export async function clusterResidue(session: ClusterSession, journal: Journal): Promise<Measure[]> {
  return [
    ...(await checkPauses(session)),
    ...(await checkRules(session, journal)),
    ...(await measureConnectivity(session, journal)),
  ];
}

/**
 * Compares a node's pause state with the expected one (1 = paused). If the node should be paused but has exited, the
 * result is undecided.
 */
export function measurePauseState(node: string, state: string | undefined, asked: 0 | 1): Measure {
  const found = state === 'paused' ? 1 : 0;
  return {
    subject: node,
    quantity: 'frozen',
    asked,
    found,
    ok: asked === 1 && state === 'exited' ? null : found === asked,
  };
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
