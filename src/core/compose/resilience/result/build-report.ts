/** Builds the report of a run, or of a recording. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { longestBlockMs } from '../advice/timeout-value.ts';
import { connectionKey, edgeFilter, edgeOf, edgeText, HOST, serviceSubject, type ServiceEdge } from '../edge.ts';
import { checkRequest, servicesReached } from '../facts/preflight.ts';
import { isIdle, isRare } from '../facts/traffic-pattern.ts';
import { callsAfterRestart } from '../facts/variation.ts';
import { isWriteRequest } from '../facts/writes.ts';
import { isStoredCount } from '../legacy/migrate-recording.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { reasonUntested } from '../planning/plan.ts';
import { TRAFFIC_FAULTS, type RecordedEvent } from '../recording/events.ts';
import { Assessment } from './assessment.ts';
import type { Cell } from '../claims/cell.ts';
import { REPORT_VERSION, type ConnectionRow, type ResilienceReport } from './report.ts';
import { combineParts } from './parts.ts';
import { SandboxAssessment } from './sandbox-report.ts';
import type { Untested } from '../planning/plan.ts';

/** Judges a recording. Gives the report of the run that wrote it. */
export function replay(events: readonly RecordedEvent[]): ResilienceReport {
  const endMs = events.reduce((latest, { atMs }) => Math.max(latest, atMs), 0);
  // The experiments of each copy, and the run under traffic, have a beginning of their own.
  const starts = events.flatMap(({ type }, index) => (type === 'began' || index === 0 ? index : []));
  const sandboxes: SandboxAssessment[] = [];
  let traffic: Assessment | null = null;
  for (const section of starts.map((start, index) => events.slice(start, starts[index + 1]))) {
    const [began] = section;
    const isSandbox = began?.type === 'began' && section.some(({ type }) => type === 'sandbox');
    const assessment = isSandbox ? new SandboxAssessment(began) : (traffic ??= new Assessment());
    if (assessment instanceof SandboxAssessment) sandboxes.push(assessment);
    for (const event of section.slice(Number(isSandbox))) assessment.add(event);
  }
  const [first, ...others] = sandboxes;
  const report = combineParts(
    first?.report(endMs, traffic && buildReport(traffic, endMs)) ?? buildReport(traffic ?? new Assessment(), endMs),
    others.map((one) => one.report(endMs)),
  );
  return report.end === undefined
    ? { ...report, end: 'stopped', notes: [...report.notes, message('resilience.note.cut-short')] }
    : report;
}

const cellsOf = (assessment: Assessment, subject: ServiceEdge): Cell[] =>
  TRAFFIC_FAULTS.flatMap((fault) => assessment.cell(subject, fault) ?? []);

function rowsOf(assessment: Assessment, nowMs: number): ConnectionRow[] {
  const { plan, normal, timeline, ended } = assessment;
  return (plan?.rows ?? [])
    .filter(({ usage }) => !assessment.isUnused(usage))
    .map(({ usage, faults: applying }): ConnectionRow => {
      const { protocol, traffic, origins } = usage;
      const blockMs = longestBlockMs(usage, normal?.range.endMs ?? nowMs);
      const blocks = blockMs !== undefined && { longestBlockMs: blockMs };
      const calls = ended && normal && callsAfterRestart(timeline, usage, { ...normal.range, endMs: ended.atMs });
      const restarted = calls !== null && { callsAfterRestart: calls };
      return {
        ...edgeOf(usage),
        protocol,
        traffic,
        ...blocks,
        ...restarted,
        origins,
        faults: applying,
        cells: cellsOf(assessment, usage),
      };
    });
}

export function buildReport(assessment: Assessment, nowMs: number): ResilienceReport {
  const { project, startedAtMs, faults, only, plan, normal, workload, timeline, ended, callers } = assessment;
  const rows = rowsOf(assessment, nowMs);
  // An idle connection has a row for its restart, and is untested in every other respect.
  const tested = new Set(rows.flatMap((row) => (row.traffic && isIdle(row.traffic) ? [] : connectionKey(row))));
  const untested = [...timeline.connections.values()].flatMap((connection): Untested[] => {
    const usage = normal?.usage(connection);
    if (tested.has(connectionKey(connection)) || (usage === undefined && timeline.isToNewAddress(connection)))
      return [];
    const reason = reasonUntested(connection, usage, only);
    return reason === null ? [] : [{ ...edgeOf(connection), protocol: connection.protocol, reason }];
  });
  const requests = workload.requests.map((request, index) =>
    checkRequest(request, normal && servicesReached(normal.trees, index)),
  );
  const connected = new Set([...timeline.connections.values()].flatMap(({ from, to }) => [from, to]));
  const failures = timeline.gaps.filter(
    ({ failure, atMs }) =>
      failure !== undefined && atMs <= (normal?.range.endMs ?? 0) && atMs >= (normal?.range.endMs ?? 0) - 3_000,
  );
  const report: ResilienceReport = {
    version: REPORT_VERSION,
    project,
    startedAtMs,
    tookMs: (ended?.atMs ?? nowMs) - startedAtMs,
    faults,
    only,
    requests: requests.map(({ check }) => check),
    rows,
    services: (plan?.services ?? []).map((service) => ({
      service,
      cells: cellsOf(assessment, serviceSubject(service)),
    })),
    untested,
    silent: [...timeline.services.values()].flatMap(({ service, isUp }) =>
      isUp && !connected.has(service) ? service : [],
    ),
    unobserved: [...new Set(failures.map(({ service, failure }) => `${service} (${failure})`))],
    callers,
    ...(ended && { end: ended.end, leftWorking: ended.leftWorking }),
    notes: [],
  };
  const warnings = [...workload.warnings, ...requests.flatMap(({ warning }) => warning ?? [])];
  return {
    ...report,
    notes: [
      ...warnings,
      ...untestedData(assessment),
      ...notesOn(report),
      ...repairsIn(assessment),
      ...assessment.notes,
      ...overloadIn(assessment, nowMs),
    ],
  };
}

/** A check that passes under writes says nothing about what they stored. A migrated recording has its counts instead. */
function untestedData({ normal, notes }: Assessment): ResilienceMessage[] {
  const origins = normal?.usages.flatMap((usage) => usage.origins.filter(({ from }) => from !== usage.from)) ?? [];
  const names = new Set(origins.map(({ name }) => name).filter(isWriteRequest));
  if (names.size === 0 || notes.some(isStoredCount)) return [];
  return [message('resilience.note.data-untested', { names: [...names].toSorted().join(', ') })];
}

function notesOn({
  rows,
  untested = [],
  only = [],
  unobserved = [],
  silent = [],
  faults,
}: ResilienceReport): ResilienceMessage[] {
  const pollers = rows.filter(({ traffic }) => traffic !== undefined && isRare(traffic) && !isIdle(traffic));
  const lists = {
    unobserved: unobserved.join(', '),
    pollers: [...new Set(pollers.map(edgeText))].join(', '),
    unknown: only.filter((name) => ![...rows, ...untested].some(edgeFilter([name]))).join(', '),
    silent: silent.join(', '),
    host:
      faults.includes('stop') || faults.includes('start')
        ? (rows.find(({ from, to }) => from === HOST && to !== OUTSIDE)?.from ?? '')
        : '',
  };
  return Object.entries(lists).flatMap(([kind, names]) =>
    names === '' ? [] : message(`resilience.note.${kind}`, { edges: names, names }),
  );
}

function repairsIn({ timeline }: Assessment): ResilienceMessage[] {
  const groups = Map.groupBy(timeline.repairs, ({ service, reason }) => `${service} ${reason}`);
  return [...groups.values()].flatMap((group) =>
    group
      .slice(0, 1)
      .map(({ service, reason }) =>
        message(`resilience.note.repaired.${reason ?? 'unknown'}`, { service, count: group.length }),
      ),
  );
}

/** Notes an overload that lasted for a third of the run. The load is sampled every few seconds. */
function overloadIn({ timeline: { pressure }, startedAtMs, ended }: Assessment, nowMs: number): ResilienceMessage[] {
  const overloadedMs = pressure.reduce(
    (sum, { atMs }, index) => sum + Math.min(5_000, (pressure[index + 1]?.atMs ?? atMs) - atMs),
    0,
  );
  const last = pressure.at(-1);
  if (last === undefined || ended === null || overloadedMs < (nowMs - startedAtMs) / 3) return [];
  return [
    message('resilience.note.overloaded', {
      load: Math.round(pressure.reduce((sum, { load }) => sum + load, 0) / pressure.length),
      cores: last.cores,
    }),
  ];
}
