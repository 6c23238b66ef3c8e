/** A resilience report, as it is displayed, stored and printed as JSON. */
import type { TapProtocol } from '#protocol/tap.ts';
import type { IdentifiedCaller } from '../advice/settings.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { raceKey } from '../legacy/stored-results.ts';
import { WEAKNESS_KINDS } from '../claims/claims.ts';
import { connectionKey, edgeOf, serviceSubject, type ServiceEdge } from '../edge.ts';
import type { SandboxSummary, WriteRow } from '../experiments/model/write-row.ts';
import { isEvaluated, isFailing, namesOf, type OperationResult } from '../facts/operations.ts';
import type { RequestCheck } from '../facts/preflight.ts';
import type { TrafficPattern } from '../facts/traffic-pattern.ts';
import { operationKey, type Origin } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { CONNECTION_FAULTS, SERVICE_FAULTS, type FaultName } from '../recording/events.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import type { Untested } from '../planning/plan.ts';
import { remedyOf } from './remedy.ts';

export const REPORT_VERSION = 1;

/** A row of the report: one connection, the operations that use it (`origins`), and one cell per tested fault. */
export type ConnectionRow = ServiceEdge & {
  protocol: TapProtocol;
  /** What the connection normally carries, and how often. Missing from reports that earlier releases stored. */
  traffic?: TrafficPattern;
  /** The longest blocking read or long poll in normal operation. Missing if there was none. */
  longestBlockMs?: number;
  /** Mean calls per request at the end of the run, if it restarted the caller. */
  callsAfterRestart?: number;
  origins: Origin[];
  /** The faults that apply to the connection. Missing from reports that earlier releases stored. */
  faults?: FaultName[];
  cells: Cell[];
};

/** A service that calls others, with the checks of its own stop and start. `isKilled`: an earlier release also killed it. */
type ServiceRow = { service: string; isKilled?: true; cells: Cell[] };

/** The columns of the connections' table. Reports of earlier releases may add `twice`. */
export const connectionFaultsOf = (rows: readonly ConnectionRow[]): FaultName[] => [
  ...new Set([...CONNECTION_FAULTS, ...rows.flatMap(({ faults = [] }) => faults)]),
];

export const faultsOf = ({ isKilled }: Pick<ServiceRow, 'isKilled'>): FaultName[] =>
  isKilled ? [...SERVICE_FAULTS, 'kill'] : [...SERVICE_FAULTS];

/** The result of a resilience run. Fields are optional if reports stored by earlier releases lack them. */
export type ResilienceReport = {
  version: typeof REPORT_VERSION;
  project: string;
  startedAtMs: number;
  tookMs: number;
  faults: FaultName[];
  rows: ConnectionRow[];
  services?: ServiceRow[];
  /** The connections that the user selected. An empty list selects all. */
  only?: string[];
  untested?: Untested[];
  /** Whether the report also holds results of earlier runs. */
  isMerged?: true;
  /** The running services on which no connection was seen. */
  silent?: string[];
  /** The services whose traffic could not be captured, each with the reason. */
  unobserved?: string[];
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
  /** Only in reports of earlier releases: where the writes were counted. It is printed as JSON, and `notes` describe it. */
  audit?: unknown;
  /** Set if the run tested a disposable copy. `writes` then has every write that was seen. */
  sandbox?: SandboxSummary;
  writes?: WriteRow[];
  notes: ResilienceMessage[];
};

/** Whether a note says that no check has compared what the writes stored. */
export const isDataUntested = ({ text }: ResilienceMessage): boolean => text === 'resilience.note.data-untested';

type Checked = Pick<ResilienceReport, 'rows' | 'services' | 'callers' | 'untested'>;

/** Every check of a report with its subject: a connection, or a service in the form of one. */
export const checksOf = ({ rows, services = [] }: Checked): { edge: ServiceEdge; cell: Cell }[] =>
  [
    ...rows.map((row) => [edgeOf(row), row.cells] as const),
    ...services.map(({ service, cells }) => [serviceSubject(service), cells] as const),
  ].flatMap(([edge, cells]) => cells.map((cell) => ({ edge, cell })));

/** An operation's results under these outages. `refused` decides, because a hang can also use up the workers of others. */
export function resultsWithout(
  outages: readonly Cell[],
  origin: Pick<Origin, 'name' | 'from' | 'to'>,
): OperationResult[] {
  const resultsIn = (cells: readonly Cell[]): OperationResult[] =>
    cells.flatMap(({ operations }) => operations.filter((one) => operationKey(one) === operationKey(origin)));
  const refused = resultsIn(outages.filter(({ fault }) => fault === 'refused')).filter(isEvaluated);
  return refused.length > 0 ? refused : resultsIn(outages);
}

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
    const states = resultsWithout(relevant, { name, from, to });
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

export type ReportedWeakness = Weakness & { edge: ServiceEdge; fault: FaultName; remedy: ResilienceMessage };

/** The service that has the weak spot. That is the caller, unless the fault left another one broken. */
export const serviceOf = ({ said, edge }: Pick<ReportedWeakness, 'said' | 'edge'>): string =>
  String(said.values?.['from'] ?? edge.from);

/** Identifies a weak spot across checks and runs. A health check belongs to its service, not to one connection. */
export const weakSpotKey = ({ edge, kind }: { edge: ServiceEdge; kind: WeaknessKind }): string =>
  `${kind === 'health-check-lies' ? edge.from : connectionKey(edge)} ${kind}`;

/** For each weak spot, what every check that shows it says. The most harmful kind comes first. */
export function sightingsOf(report: Checked): ReportedWeakness[][] {
  const all = checksOf(report)
    .flatMap(({ edge, cell }) => cell.weaknesses.map((weakness) => ({ edge, fault: cell.fault, ...weakness })))
    .map((weakness) => ({ ...weakness, remedy: remedyOf(report, weakness) }))
    .toSorted((a, b) => WEAKNESS_KINDS.indexOf(a.kind) - WEAKNESS_KINDS.indexOf(b.kind));
  // A race belongs to its request. Any fault that makes requests overlap can show a lost update.
  const keyOf = (one: ReportedWeakness): string => raceKey(one) ?? weakSpotKey(one);
  return [...Map.groupBy(all, keyOf).values()].map((group) =>
    group.toSorted((a, b) => Number(!a.race) - Number(!b.race)),
  );
}

/** Lists each weak spot once, although several faults can reveal it. */
export const weaknessesOf = (report: Checked): ReportedWeakness[] =>
  sightingsOf(report).flatMap(
    // A request that a mere reset strands is worse than one that waits for a hung service.
    (all) => all.find(({ kind, fault }) => kind === 'no-timeout' && fault === 'cut') ?? all.slice(0, 1),
  );

/** Reads a report that any release stored. Earlier ones kept the topic of a weak spot's setting in its message key. */
export function upgradeReport(report: ResilienceReport): ResilienceReport {
  const topicOf = ({ kind, said }: Weakness): Weakness['topic'] => {
    if (kind === 'no-timeout' || kind === 'fails-when-slow') return 'timeout';
    if (said.text === 'resilience.weak.no-recovery.address') return 'address';
    return kind === 'no-recovery' || kind === 'caller-ends' || kind === 'retry-storm' ? kind : undefined;
  };
  const upgrade = (weakness: Weakness): Weakness => {
    const topic = topicOf(weakness);
    return { ...(topic && { topic }), ...weakness };
  };
  const rows = report.rows.map((row) => ({
    ...row,
    cells: row.cells.map((cell) => ({ ...cell, weaknesses: cell.weaknesses.map(upgrade) })),
  }));
  return { ...report, rows };
}
