/** A resilience report, as it is displayed, stored and printed as JSON. */
import type { TapProtocol } from '#protocol/tap.ts';
import { WEAKNESS_KINDS, type Cell, type FaultName, type WeaknessKind } from './cell.ts';
import type { ServiceEdge } from './evidence.ts';
import { isFailing, namesOf } from './operations.ts';
import type { Origin } from './origins.ts';
import type { RequestCheck } from './preflight.ts';
import type { IdentifiedCaller } from './settings.ts';
import type { TrafficPattern } from './traffic-pattern.ts';
import { message, type ResilienceMessage } from './messages.ts';

export const REPORT_VERSION = 1;

/** A row of the report: one connection, the operations that use it (`origins`), and one cell per tested fault. */
export type ConnectionRow = ServiceEdge & {
  protocol: TapProtocol;
  /** What the connection normally carries, and how often. Missing from reports that earlier releases stored. */
  traffic?: TrafficPattern;
  origins: Origin[];
  cells: Cell[];
};

/** A report row of the run in progress. Unlike in stored reports, `traffic` is always present. */
export type PlannedRow = ConnectionRow & { traffic: TrafficPattern };

/**
 * A connection that was seen but not tested, with the reason. `broker` and `one-way` occur only in reports that earlier
 * releases stored.
 */
export type Untested = ServiceEdge & {
  /**
   * - `excluded`: not selected. `failing`: fails without a fault. `rare`: has no regular traffic.
   * - `replicas`: between replicas of one service. `external`: leaves the project.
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
    | 'external';
};

/** The result of a resilience run. Fields are optional if reports stored by earlier releases lack them. */
export type ResilienceReport = {
  version: typeof REPORT_VERSION;
  project: string;
  startedAtMs: number;
  tookMs: number;
  faults: FaultName[];
  rows: ConnectionRow[];
  /** The connections that the user selected. An empty list selects all. */
  only?: string[];
  untested?: Untested[];
  /**
   * How the run ended. `stopped` means that the user stopped it. `aborted` means that the project did not recover
   * between faults, or that another fault interfered.
   */
  end?: 'complete' | 'stopped' | 'aborted';
  /**
   * Whether the project worked normally at the end of the run. Null for a temporary project, which is shut down
   * instead.
   */
  leftWorking?: boolean | null;
  /** For each request that Orrery sent as the workload, its result before the first fault. */
  requests?: RequestCheck[];
  /**
   * The callers that were identified as well-known programs. They determine which settings are suggested for a weak
   * spot.
   */
  callers?: IdentifiedCaller[];
  notes: ResilienceMessage[];
};

export const edgeText = ({ from, to }: Pick<ServiceEdge, 'from' | 'to'>): string => `${from} → ${to}`;

/** Matches the connections that the user named, such as `api -> store`. An empty list matches all. */
export function edgeFilter(names: readonly string[]): (edge: Pick<ServiceEdge, 'from' | 'to'>) => boolean {
  const selected = new Set(names.map(normalizeEdge));
  return (edge) => selected.size === 0 || selected.has(normalizeEdge(edgeText(edge)));
}

/** Normalizes a connection's name, so that `api->store`, `api → store` and `API -> Store` compare equal. */
export const normalizeEdge = (text: string): string =>
  text
    .toLowerCase()
    .replace(/\s*(?:->|→)\s*/, '→')
    .trim();

/**
 * Describes what happens to each operation without this connection: it fails, it still works, or the effect is unknown.
 */
export function describeOrigins({ origins, cells }: Pick<ConnectionRow, 'origins' | 'cells'>): ResilienceMessage[] {
  const conclusive = cells.filter(({ state }) => state !== 'unclear');
  const outages = conclusive.filter(({ fault }) => fault === 'hung' || fault === 'refused');
  // Use the `restarted` check only if neither `hung` nor `refused` was conclusive, because any operation may fail
  // briefly during a restart.
  const relevant = outages.length > 0 ? outages : conclusive.filter(({ fault }) => fault === 'restarted');
  const groups = Map.groupBy(origins, ({ name, from, to }) => {
    const states = relevant.flatMap(({ operations }) =>
      operations.filter((operation) => operation.name === name && operation.from === from && operation.to === to),
    );
    if (states.some(isFailing)) return 'needs';
    // Only a `hung` or `refused` check can show that an operation works without the connection. A restart may be so
    // short that none of the operation's requests overlaps it.
    const works = outages.length > 0 && states.some(({ state }) => state === 'same' || state === 'slower');
    // `spares`: the operation works without the connection. `passes`: the operation uses the connection, but whether it
    // needs the connection is unknown.
    return works ? 'spares' : 'passes';
  });
  return (['needs', 'spares', 'passes'] as const).flatMap((kind) => {
    const group = groups.get(kind);
    return group === undefined ? [] : message(`resilience.origins.${kind}`, { names: namesOf(group) });
  });
}

export const remedyFor = (kind: WeaknessKind): ResilienceMessage => message(`resilience.remedy.${kind}`);

export type ReportedWeakness = {
  edge: ServiceEdge;
  fault: FaultName;
  kind: WeaknessKind;
  said: ResilienceMessage;
  remedy: ResilienceMessage;
};

/**
 * Lists the weak spots, the most harmful kind first. Each is listed once, although several faults can reveal it. A
 * misleading health check is listed once per service.
 */
export function weaknessesOf({ rows }: Pick<ResilienceReport, 'rows'>): ReportedWeakness[] {
  const byKey = new Map<string, ReportedWeakness>();
  for (const { cells, from, to, port } of rows)
    for (const { fault, weaknesses } of cells)
      for (const { kind, said } of weaknesses) {
        const key = kind === 'health-check-lies' ? `${from} ${kind}` : `${from} ${to} ${port} ${kind}`;
        if (!byKey.has(key)) byKey.set(key, { edge: { from, to, port }, fault, kind, said, remedy: remedyFor(kind) });
      }
  return [...byKey.values()].toSorted((a, b) => WEAKNESS_KINDS.indexOf(a.kind) - WEAKNESS_KINDS.indexOf(b.kind));
}

/** The weak spots of one kind. They share a title and a remedy. */
export type FindingGroup = {
  kind: WeaknessKind;
  title: ResilienceMessage;
  remedy: ResilienceMessage;
  weaknesses: ReportedWeakness[];
};

/** Groups the weak spots by kind, the most harmful first. */
export const findingsOf = (report: Pick<ResilienceReport, 'rows'>): FindingGroup[] =>
  [...Map.groupBy(weaknessesOf(report), ({ kind }) => kind)].map(([kind, weaknesses]) => ({
    kind,
    title: message(`resilience.title.${kind}`),
    remedy: remedyFor(kind),
    weaknesses,
  }));
