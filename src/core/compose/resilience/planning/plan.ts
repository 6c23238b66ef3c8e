/** Chooses the checks of a run from the normal traffic, and says why the other connections are left out. Pure. */
import { layersOf } from '../../../shared/services/layers.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { edgeFilter, edgeText, HOST, type ServiceEdge } from '../edge.ts';
import { nameOf } from '../facts/calls.ts';
import type { Normal } from '../facts/normal.ts';
import { hasCalls, isIdle, isRare } from '../facts/traffic-pattern.ts';
import type { Usage } from '../facts/usage.ts';
import { CONNECTION_FAULTS, type FaultName, type KnownConnection } from '../recording/events.ts';
import type { Timeline } from '../recording/timeline.ts';

/** A connection whose failure ratio exceeds this without any fault cannot be tested. */
export const MAX_FAILURE_RATIO = 0.5;
/** If the capture misses the start of an inbound connection, it can look like an outbound one to a client's port. */
const FIRST_EPHEMERAL_PORT = 32_768;
/** Browsers speak these, so traffic from outside in one of them is the project's workload. */
const WORKLOAD_PROTOCOLS = ['http', 'http2', 'tls', 'tcp', 'udp'];

export type Plan = {
  /** The connections to test, upstream first, each with the faults that apply to it. */
  rows: { usage: Usage; faults: FaultName[] }[];
  /** The services that are stopped and started. */
  services: string[];
  /** Each service's depth in the call graph. Callers have lower numbers than their dependencies. */
  layers: ReadonlyMap<string, number>;
};

export function planOf(timeline: Timeline, normal: Normal, only: readonly string[]): Plan {
  const isSelected = edgeFilter(only);
  const isNamed = (usage: Usage): boolean => only.length > 0 && isSelected(usage);
  const internal = normal.usages.filter(({ from, to }) => from !== to && from !== OUTSIDE);
  const active = internal.filter(({ traffic, to }) => !isIdle(traffic) && to !== OUTSIDE);
  const layers = layersOf([...new Set(active.flatMap(({ from, to }) => [from, to]))], active);
  const isTested = (usage: Usage): boolean => {
    if (!isSelected(usage) || usage.failureRatio > MAX_FAILURE_RATIO) return false;
    // An idle connection shows only whether its caller survives a restart, and only if that caller does some work.
    if (isIdle(usage.traffic))
      return (
        usage.to !== OUTSIDE &&
        isOpen(timeline, usage) &&
        active.some(({ from, to }) => from === usage.from || to === usage.from)
      );
    // Third parties, and sampled telemetry that would take minutes, are tested only on request.
    return isNamed(usage) || (usage.to !== OUTSIDE && !(usage.protocol === 'udp' && isRare(usage.traffic)));
  };
  const layerOf = ({ from }: ServiceEdge): number => layers.get(from) ?? 0;
  const rows = internal
    .filter(isTested)
    .toSorted((a, b) => layerOf(a) - layerOf(b) || edgeText(a).localeCompare(edgeText(b), 'en') || a.port - b.port)
    .map((usage) => ({
      usage,
      faults: [
        ...CONNECTION_FAULTS.filter((fault) => appliesTo(usage, fault)),
        ...(hasSpareReplica(timeline, usage) ? (['frozen'] as const) : []),
      ],
    }));
  // A service whose calls were never seen to repeat cannot show that it works again.
  const callers = rows.flatMap(({ usage }) =>
    usage.traffic.intervalMs === null || usage.from === HOST || usage.to === OUTSIDE ? [] : usage.from,
  );
  return { rows, services: [...new Set(callers)], layers };
}

/** Whether frequent requests depend on the connection, and another replica could serve them. */
const hasSpareReplica = ({ services }: Timeline, { to, traffic, parents }: Usage): boolean =>
  services.get(to)?.replicas !== undefined && hasCalls(traffic) && !isRare(traffic) && parents.size > 0;

const isOpen = ({ connections }: Timeline, { from, to, port }: ServiceEdge): boolean =>
  [...connections.values()].some((one) => one.isOpen && one.from === from && one.to === to && one.port === port);

function appliesTo(usage: Usage, fault: FaultName): boolean {
  const { traffic, calls, longPolls } = usage;
  if (fault === 'restarted') return usage.to !== OUTSIDE;
  if (isIdle(traffic)) return false;
  // A long poll waits without any fault, so neither a delay nor a hang would show.
  if (hasCalls(traffic) && calls.length > 0 && calls.every((call) => longPolls.has(nameOf(call))))
    return fault === 'refused';
  // Rare calls cannot empty a pool within a run, so only a write is worth cutting.
  return (
    fault !== 'cut' ||
    (hasCalls(traffic) && usage.protocol !== 'udp' && (!isRare(traffic) || calls.some(({ write }) => write === 'once')))
  );
}

/** Why a connection is not tested; null if it is no dependency of the project. */
export function reasonUntested(
  connection: KnownConnection,
  usage: Usage | undefined,
  only: readonly string[],
): Untested['reason'] | null {
  const { from, to, port, protocol, storeLink, hasServed, hasFailed } = connection;
  if (to === HOST) return null;
  if (from === OUTSIDE) return WORKLOAD_PROTOCOLS.includes(protocol) ? null : 'host';
  // A connection that first appeared under the faults may be a caller's attempt at an old address.
  if (
    usage === undefined &&
    storeLink === undefined &&
    (to === OUTSIDE ? hasFailed || port >= FIRST_EPHEMERAL_PORT : !hasServed)
  )
    return null;
  if (!edgeFilter(only)(connection)) return 'excluded';
  if (to === OUTSIDE) return 'external';
  if (storeLink !== undefined) return storeLink;
  if (from === to) return 'replicas';
  return (usage?.failureRatio ?? 0) > MAX_FAILURE_RATIO || (hasFailed && !hasServed) ? 'failing' : 'rare';
}

/**
 * A connection that was seen but not tested, with the reason. `broker` and `one-way` occur only in reports that earlier
 * releases stored.
 */
export type Untested = ServiceEdge & {
  /** Missing from reports that earlier releases stored. */
  protocol?: string;
  /**
   * - `excluded`: not selected. `failing`: fails without a fault. `rare`: has no regular traffic.
   * - `replicas`: between replicas of one service. `external`: leaves the project.
   * - `host`: comes from a program on the host, to which no request was named.
   * - `replication`, `monitoring`: internal to a replicated store.
   */
  reason:
    | 'excluded'
    | 'failing'
    | 'rare'
    | 'broker'
    | 'one-way'
    | 'replicas'
    | 'replication'
    | 'monitoring'
    | 'external'
    | 'host';
};
