/**
 * Builds the sequence diagram of a failover trial from its recorded writes, faults and roles. Each client and member
 * has a lane (a lifeline). Steps are arrows or notes. Spans mark periods, such as a fault or a leadership.
 */
import { formatCount, formatMs } from '../../shared/format.ts';
import { foldRuns, type Run } from './fold.ts';
import type { ArrowStyle, Lane, Sequence, Span, Step } from '../../shared/sequence/sequence.ts';
import type { TranslateSequence } from '../../shared/sequence/texts.ts';
import { median } from '../../shared/statistics.ts';
import {
  leaderTerm,
  type FailoverReport,
  type FailoverTrial,
  type RecordedFault,
  type RecordedWrite,
  type RoleChange,
  type TrialHistory,
} from './report.ts';

const STYLES: Record<RecordedWrite['outcome'], ArrowStyle> = {
  acknowledged: 'success',
  lost: 'lost',
  unknown: 'unknown',
  failed: 'failure',
};

/** Maximum delay between the recorded start of a fault and its effect. */
const FAULT_ONSET_MS = 300;

/** A write is drawn when it was acknowledged, which may be after the fault that delayed it; otherwise when it was sent. */
const timeOf = ({ outcome, startMs, endMs }: RecordedWrite): number =>
  outcome === 'acknowledged' || outcome === 'lost' ? endMs : startMs;

/** Builds the diagram of one trial (the test of one fault). Returns null if the trial did not run. */
export function trialSequence(
  { product, system }: Pick<FailoverReport, 'product' | 'system'>,
  trial: FailoverTrial,
  t: TranslateSequence,
): Sequence | null {
  const { history, fault, leader } = trial;
  if (history === null) return null;
  const term = leaderTerm(system);
  const faults = history.faults.flatMap((recorded) => faultSteps(recorded, leader, t));
  const roles = roleSteps(history.roles, term, t);
  const elections = roles.filter((step) => step.kind === 'note' && step.tone === 'leader');
  // Merge a client's consecutive writes into one step if they have the same target and outcome. A fault or an election
  // starts a new step.
  const runs = foldRuns(history.writes, {
    atMs: timeOf,
    streamOf: ({ client }) => client,
    keyOf: ({ node, outcome }) => `${node} ${outcome}`,
    boundariesMs: [...faults, ...elections].map(({ atMs }) => atMs),
    toleranceMs: FAULT_ONSET_MS,
  });
  return {
    title: t('sequence.trial.title', { product, fault, leader: leader ?? '–' }),
    zeroMs: history.faults[0]?.startMs ?? 0,
    lanes: lanesOf(history, trial),
    steps: [...faults, ...roles, ...runs.map((run) => writeStep(run, t)), ...lossSteps(history, leader, t)],
    spans: [...history.faults.flatMap(faultSpans), ...leaderSpans(history.roles)],
    legend: {
      success: t('sequence.outcome.acknowledged'),
      lost: t('sequence.outcome.lost'),
      violation: t('sequence.label.not-replicated'),
      unknown: t('sequence.outcome.unknown'),
      failure: t('sequence.outcome.failed'),
      fault: t('sequence.legend.fault'),
      leader: t('sequence.role.leader', { term }),
    },
  };
}

/**
 * Orders the lanes so that the first client is next to the old leader and the second is next to the new one. A
 * partition can then be drawn as a single band.
 */
function lanesOf({ roles, writes }: TrialHistory, { leader, newLeader }: FailoverTrial): Lane[] {
  const nodes = new Set([...roles.map(({ node }) => node), ...writes.flatMap(({ node }) => node ?? [])]);
  // The old leader comes first, and the new leader last.
  const position = (node: string): number => {
    if (node === leader) return 0;
    return node === newLeader ? 2 : 1;
  };
  const members = [...nodes].toSorted(
    (a, b) => position(a) - position(b) || a.localeCompare(b, 'en', { numeric: true }),
  );
  const [first, ...others] = [...new Set(writes.map(({ client }) => client))].toSorted();
  const clientLane = (id: string): Lane => ({ id, title: id, kind: 'client' });
  return [
    ...(first === undefined ? [] : [clientLane(first)]),
    ...members.map((id): Lane => ({ id, title: id, kind: 'node' })),
    ...others.map(clientLane),
  ];
}

function faultSteps(
  { fault, nodes, startMs, endMs }: RecordedFault,
  leader: string | null,
  t: TranslateSequence,
): Step[] {
  const note = { kind: 'note', lane: leader ?? nodes[0] ?? '' } as const;
  const title = t(`sequence.trial.${fault}`, { nodes: nodes.join(', ') });
  const start: Step = { ...note, atMs: startMs, tone: 'warning', label: t(`sequence.trial.label.${fault}`), title };
  if (endMs === null) return [start];
  const ending = t('sequence.fault-ended', { took: formatMs(endMs - startMs) });
  return [start, { ...note, atMs: endMs, tone: 'plain', label: t('sequence.healed'), title: ending }];
}

function faultSpans({ fault, nodes, startMs, endMs }: RecordedFault): Span[] {
  const band: Span = { kind: 'fault', lanes: nodes, fromMs: startMs, toMs: endMs };
  return fault === 'kill' ? [band, { ...band, kind: 'down' }] : [band];
}

/**
 * Returns the steps for elections, for the end of each leadership, and for the return of former leaders. Other role
 * changes are omitted to keep the diagram short.
 */
function roleSteps(roles: readonly RoleChange[], term: string, t: TranslateSequence): Step[] {
  const leaders = new Set<string>();
  // Former leaders that have not become replicas yet.
  const notYetRejoined = new Set<string>();
  const seen = new Set<string>();
  const steps: Step[] = [];
  for (const { atMs, node, role } of roles) {
    const wasLeader = leaders.has(node);
    const isInitial = !seen.has(node);
    leaders.delete(node);
    seen.add(node);
    const note = { kind: 'note', lane: node, atMs } as const;
    if (role === 'leader') {
      // Find other nodes that still claim to be the leader, which would be a split brain. Ignore a node whose role
      // changed in the same poll, because it may have stepped down at the same moment.
      const rivals = [...leaders].filter(
        (rival) => !roles.some((other) => other.atMs === atMs && other.node === rival),
      );
      leaders.add(node);
      notYetRejoined.delete(node);
      if (isInitial || wasLeader) continue;
      const label = t('sequence.role.leader', { term });
      const splitBrain = rivals.length > 0 && { reason: t('sequence.split-brain', { others: rivals.join(', ') }) };
      steps.push({
        ...note,
        tone: 'leader',
        label,
        title: t('sequence.became.leader', { node, role: label }),
        ...splitBrain,
      });
    } else {
      const hasRejoined = !wasLeader && role === 'replica' && notYetRejoined.has(node);
      if (!wasLeader && !hasRejoined) continue;
      if (hasRejoined) notYetRejoined.delete(node);
      if (role !== 'replica') notYetRejoined.add(node);
      const change = role === 'syncing' ? 'stepped-down' : role;
      const label = t(`sequence.role.${change}`, { term });
      steps.push({ ...note, tone: 'plain', label, title: t(`sequence.became.${change}`, { node, role: label }) });
    }
  }
  return steps;
}

/**
 * Explains the old leader's lost writes: they never reached its successor, and it discarded them when it became a
 * replica. Both follow from the final read, which went to the successor.
 */
function lossSteps({ writes, roles }: TrialHistory, node: string | null, t: TranslateSequence): Step[] {
  const times = writes.flatMap((write) => (write.outcome === 'lost' && write.node === node ? write.endMs : []));
  const successor = roles.findLast(({ role }) => role === 'leader')?.node;
  if (node === null || times.length === 0 || successor === undefined || successor === node) return [];
  const values = { node, successor, count: times.length };
  const notReplicated: Step = {
    kind: 'arrow',
    from: node,
    to: successor,
    style: 'violation',
    atMs: Math.min(...times),
    endMs: Math.max(...times),
    label: t('sequence.label.not-replicated'),
    title: t('sequence.writes.not-replicated', values),
    reason: t('sequence.writes.not-awaited', values),
  };
  // A rollback or a full synchronisation ends when the member is a replica for good.
  const rejoined = roles.findLast((change) => change.node === node);
  if (rejoined?.role !== 'replica') return [notReplicated];
  const discarded: Step = {
    kind: 'note',
    lane: node,
    tone: 'error',
    atMs: rejoined.atMs,
    label: t('sequence.label.discarded'),
    title: t('sequence.writes.discarded', values),
    reason: t('sequence.writes.overwritten', values),
  };
  return [notReplicated, discarded];
}

const leaderSpans = (roles: readonly RoleChange[]): Span[] =>
  roles.flatMap(({ atMs, node, role }, index): Span[] => {
    if (role !== 'leader') return [];
    const next = roles.slice(index + 1).find((change) => change.node === node);
    return [{ kind: 'leader', lanes: [node], fromMs: atMs === 0 ? null : atMs, toMs: next?.atMs ?? null }];
  });

function writeStep(run: Run<RecordedWrite>, t: TranslateSequence): Step {
  const [{ client, node, outcome, value }] = run;
  const last = run.at(-1) ?? run[0];
  const durations = run.map((write) => write.endMs - write.startMs);
  const errors = [...new Set(run.flatMap(({ error }) => error ?? []))];
  const reason = outcome === 'lost' ? t('sequence.writes.missing', { node: node ?? '–' }) : errors[0];
  const outcomeLabel = t(`sequence.label.${outcome}`);
  const step = {
    atMs: timeOf(run[0]),
    endMs: last.endMs,
    label: run.length === 1 ? outcomeLabel : `${outcomeLabel} ×\u00a0${formatCount(run.length)}`,
    title: `${client}: ${t(`sequence.writes.${outcome}`, { count: run.length })}`,
    ...(reason !== undefined && { reason }),
    details: [
      t('sequence.writes.values', { values: run.length === 1 ? value : `${value} … ${last.value}` }),
      t('sequence.writes.latency', {
        median: formatMs(median(durations)),
        max: formatMs(durations.reduce((a, b) => Math.max(a, b))),
      }),
      ...errors.slice(0, 3),
    ],
  };
  // Draw a note instead of an arrow if the write has no recorded target, usually because the client had no connection.
  if (node === null) return { ...step, kind: 'note', lane: client, tone: outcome === 'lost' ? 'error' : 'plain' };
  return { ...step, kind: 'arrow', from: client, to: node, style: STYLES[outcome] };
}
