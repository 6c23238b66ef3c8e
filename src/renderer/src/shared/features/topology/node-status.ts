/** The status under a node's name: a problem or transition if there is one, otherwise what the node does. */
import { RESTART_BACKOFF_MAX_MS } from '#core/shared/services/container.ts';
import { awaitedServices } from '#core/shared/services/dependencies.ts';
import { formatBytes, formatCount, formatElapsed, formatMs } from '#core/shared/format.ts';
import { membershipOf, roleTerm } from '#core/shared/state/replicated-store.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { t } from '../../messages/i18n.ts';
import { describeNodeFaults } from '../../parts/describe-fault.ts';
import { displayStateOf } from '../../parts/display-state.ts';
import { shardCountOf } from '../../parts/shard-counts.ts';
import { allConnections, edgeOf, gaugeOf, lastBeatMsOf, usageOf } from '../../stores/samples-store.ts';
import { formatClock } from '../../ui/format-clock.ts';
import { rateText } from './edge-label.ts';

export type StatusNote = { text: string; tone: 'plain' | 'retry' | 'dead' };

const warning = (text: string): StatusNote => ({ text, tone: 'retry' });

/**
 * The status text under a node's name, which has room for two lines. `note` is shown after `lines`. If `lines` is
 * empty, the note may wrap onto both lines.
 */
type NodeStatus = { lines: string[]; note: StatusNote | null };

export function statusOf(node: NodeSnapshot, snapshot: ClusterSnapshot, nowMs: number): NodeStatus {
  const note = noteOn(node, snapshot, nowMs);
  if (note === null) {
    const [first, second] = activityOf(node, snapshot);
    return {
      lines: [first, startupLineOf(node, nowMs) ?? second ?? usageLineOf(node)].flatMap((line) => line ?? []),
      note,
    };
  }
  // If a member of a replicated store has a problem, still show its role, such as primary. The role matters most during
  // a failover, which is also when the member has trouble reaching its peers.
  const role = membershipOf(snapshot.replicatedStores, node.node)?.member.role ?? 'unreachable';
  const keepsRole = role !== 'unreachable' && displayStateOf(node) === 'ready';
  return { lines: keepsRole ? activityOf(node, snapshot) : [], note };
}

/** Why a node is not working normally; null if it is. */
function noteOn(node: NodeSnapshot, snapshot: ClusterSnapshot, nowMs: number): StatusNote | null {
  const { state, tombstone, trouble: problem } = node;
  const faults = describeNodeFaults(node.node, snapshot.faults, nowMs).join(', ');
  if (node.engineState === 'paused') return warning(faults || t('state.paused'));
  if (displayStateOf(node) === 'unheard') return warning(t('topology.no-heartbeat'));
  if (state === 'dead' && tombstone)
    return { text: `${t(`cause.${tombstone.cause}`)} ${formatClock(tombstone.atMs)}`, tone: 'dead' };
  if (problem?.code === 'unhealthy') return warning(t('state.unhealthy'));
  if (state === 'suspect') {
    const lastBeatMs = lastBeatMsOf(node.node);
    if (lastBeatMs === undefined) return warning(t('state.suspect'));
    return warning(t('topology.silent', { age: formatElapsed(nowMs - lastBeatMs) }));
  }
  if (state !== 'ready') return { text: transitionOf(node, snapshot, nowMs), tone: 'plain' };
  if (faults !== '') return warning(faults);
  if (problem?.code === 'unknown-host' || problem?.code === 'unreachable') return warning(problem.text);
  if (problem?.code === 'restarting' && nowMs - problem.atMs < RESTART_BACKOFF_MAX_MS)
    return warning(t('topology.restarting'));
  const role = membershipOf(snapshot.replicatedStores, node.node)?.member.role;
  return role === 'unreachable' ? warning(t('topology.member-unreachable')) : null;
}

function transitionOf(node: NodeSnapshot, { nodes }: ClusterSnapshot, nowMs: number): string {
  if (node.state === 'starting') return `${t('state.starting')} ${formatElapsed(nowMs - node.sinceMs)}`;
  // A `wanted` node has not been started yet, possibly because it waits for its dependencies.
  const awaited = node.state === 'wanted' ? awaitedServices(node, nodes) : [];
  return awaited.length > 0 ? t('topology.awaits', { services: awaited.join(', ') }) : t(`state.${node.state}`);
}

/** What a ready node does, in one or two short lines. */
function activityOf(node: NodeSnapshot, snapshot: ClusterSnapshot): string[] {
  if (node.external !== undefined) return [t('external.yours')];
  const countValues = (count: number) => ({ count, figure: formatCount(count) });
  switch (node.role) {
    case 'master':
      return [t('activity.master'), t('activity.queued', countValues(gaugeOf('master', 'queue_depth') ?? 0))];
    case 'worker': {
      const { inFlight = 0, ok = 0 } = edgeOf('master', node.node) ?? {};
      return [t('activity.running', countValues(inFlight)), t('activity.done', countValues(ok))];
    }
    case 'headnode':
      return [t('activity.headnode'), t('activity.records', countValues(gaugeOf('headnode', 'records') ?? 0))];
    case 'datanode': {
      const { held, primary } = shardCountOf(snapshot.views, node.node);
      return [t('activity.shards', countValues(held)), t('activity.primary-of', countValues(primary))];
    }
    case 'service':
      return [serviceActivityOf(node, snapshot)];
  }
}

/**
 * Returns the activity text of a service. A member of a replicated store shows its role, such as primary. Any other
 * service shows its inbound request rate, or its outbound rate if it receives no requests.
 */
function serviceActivityOf({ node, measuring }: NodeSnapshot, { replicatedStores }: ClusterSnapshot): string {
  const membership = membershipOf(replicatedStores, node);
  if (membership !== null) {
    const role = roleTerm(membership.store.system, membership.member.role);
    return membership.member.isSyncing ? t('activity.syncing', { role }) : role;
  }
  const calls = allConnections().filter(({ purpose = 'calls' }) => purpose === 'calls');
  const rateAt = (end: 'from' | 'to'): number =>
    calls
      .filter((connection) => connection[end] === node)
      .reduce((sum, { requestsPerS, pushedPerS = 0 }) => sum + requestsPerS - pushedPerS, 0);
  if (rateAt('to') > 0) return t('activity.serves', { rate: rateText(rateAt('to')) });
  if (rateAt('from') > 0) return t('activity.sends', { rate: rateText(rateAt('from')) });
  return t(measuring?.state === 'on' ? 'activity.no-requests' : 'activity.not-measured');
}

/**
 * A service's CPU and memory usage. Null for a node of the built-in cluster, which needs both status lines for its
 * activity.
 */
function usageLineOf(node: NodeSnapshot): string | null {
  const usage = node.role === 'service' ? usageOf(node) : undefined;
  if (usage === undefined) return null;
  const percent = Math.round(usage.cpuShare * 100);
  return t('activity.usage', { percent, memory: formatBytes(usage.memoryBytes) });
}

const STARTUP_NOTE_MS = 6_000;

/** The startup time, for a few seconds after the node has become ready; otherwise null. */
function startupLineOf({ launchedAtMs, readyTookMs }: NodeSnapshot, nowMs: number): string | null {
  // Measure from the launch, so that a node that recovers or resumes does not look newly started. The startup time is
  // unknown for a container that was already running when it was discovered.
  const isKnown = launchedAtMs !== null && readyTookMs !== null && readyTookMs > 0;
  if (!isKnown || nowMs - launchedAtMs - readyTookMs >= STARTUP_NOTE_MS) return null;
  return t('topology.ready-in', { took: formatMs(readyTookMs) });
}
