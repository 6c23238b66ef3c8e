/** Builds the sequence diagram of a broken guarantee: the contradicting operations, and the faults around them. */
import { kindOf, nodesOf, type FaultSpec } from '../faults/fault-kinds.ts';
import { formatMs } from '../format.ts';
import type { Violation } from '../guarantees/guarantee-result.ts';
import type { ScenarioResult } from '../scenario/scenario-result.ts';
import type { JournalEvent } from '../state/journal.ts';
import { lanesOf, type ArrowStyle, type Lane, type Sequence, type Span, type Step } from './sequence.ts';
import type { TranslateSequence } from './texts.ts';

type Operation = Violation['operations'][number];
type TimedEvent = Pick<JournalEvent, 'atMs' | 'body'>;

/** Id of the lane for operations whose target was not recorded. No node or address can have this name. */
const SERVICE_LANE = '(service)';
/**
 * At most `FAULTS_MAX` faults are drawn (the last ones before the violation), each on at most `FAULT_LANES_MAX` nodes.
 */
const FAULTS_MAX = 3;
const FAULT_LANES_MAX = 3;

/** Builds the diagram for one violation. Times are shown relative to the start of the run, as in the run's timeline. */
export function violationSequence(
  name: string,
  violation: Violation,
  { timeline, startedAtMs: runStartMs }: Pick<ScenarioResult, 'timeline' | 'startedAtMs'>,
  t: TranslateSequence,
): Sequence {
  const zeroMs = timeline[0] === undefined ? runStartMs : timeline[0].atMs - timeline[0].runMs;
  const events = timeline.filter((entry) => entry.kind === 'event');
  const { operations } = violation;
  const endOf = ({ startedAtMs, endedAtMs }: Operation): number => endedAtMs ?? startedAtMs;
  const untilMs = Math.max(...operations.map(endOf));
  // The checker found the contradiction when this operation ended.
  const last = operations.findLast((operation) => endOf(operation) === untilMs);
  const earlier = events.filter(({ atMs }) => atMs <= untilMs);
  const faults = faultsOf(earlier, t);
  const leadership = leadershipOf(earlier, t);
  const steps = [
    ...operations.flatMap((item) => operationSteps(item, item === last ? violation.sentence : null, t)),
    ...faults.steps,
    ...leadership.steps,
  ];
  const clients = new Set(operations.map(({ process }) => process));
  const servers = new Set([...steps.flatMap(lanesOf), ...faults.lanes].filter((id) => !clients.has(id)));
  const lanes = [
    ...[...clients].toSorted().map((id): Lane => ({ id, title: id, kind: 'client' })),
    ...[...servers].map((id): Lane => ({ id, title: id === SERVICE_LANE ? t('sequence.service') : id, kind: 'node' })),
  ];
  const requests = operations.map(({ process, startedAtMs, endedAtMs }): Span => ({
    kind: 'busy',
    lanes: [process],
    fromMs: startedAtMs,
    toMs: endedAtMs,
  }));
  const legend = {
    success: t('sequence.operation.response'),
    violation: t('sequence.legend.violation'),
    unknown: t('sequence.outcome.unknown'),
    failure: t('sequence.outcome.failed'),
    fault: t('sequence.legend.fault'),
    leader: t('sequence.role.leader', { term: 'leader' }),
    busy: t('sequence.legend.busy'),
  };
  return { title: name, zeroMs, lanes, steps, spans: [...faults.spans, ...leadership.spans, ...requests], legend };
}

/**
 * Returns the arrows of one operation: its request and, if one arrived, its response. `contradiction` describes the
 * violation, and is set only for the operation that revealed it.
 */
function operationSteps(operation: Operation, contradiction: string | null, t: TranslateSequence): Step[] {
  const { process, call, answer, startedAtMs, endedAtMs, target = SERVICE_LANE, kind = 'request', outcome } = operation;
  const isAnswered = endedAtMs !== null && answer !== null;
  const took = endedAtMs === null ? [] : [t('sequence.operation.took', { took: formatMs(endedAtMs - startedAtMs) })];
  const details = [`${call} → ${answer ?? '?'}`, ...took];
  const request: Step = {
    kind: 'arrow',
    from: process,
    to: target,
    style: isAnswered ? 'plain' : 'unknown',
    atMs: startedAtMs,
    label: t(`sequence.operation.${kind}`),
    title: call,
    ...(!isAnswered && { reason: contradiction ?? t('sequence.operation.no-response') }),
    details,
  };
  if (!isAnswered) return [request];
  const style = responseStyleOf(outcome);
  const response = { kind: 'arrow', from: target, to: process, atMs: endedAtMs, title: answer, details } as const;
  if (contradiction === null) return [request, { ...response, style, label: t('sequence.operation.response') }];
  return [request, { ...response, style: 'violation', label: t('sequence.legend.violation'), reason: contradiction }];
}

function responseStyleOf(outcome: Operation['outcome']): ArrowStyle {
  if (outcome === 'refused') return 'failure';
  return outcome === 'unknown' ? 'unknown' : 'success';
}

/** Returns the lanes on which a fault is drawn. For a partition, these are the nodes on its smaller side. */
function faultLanesOf(spec: FaultSpec): string[] {
  if (spec.kind !== 'partition') return nodesOf(spec).slice(0, FAULT_LANES_MAX);
  const smallerSide = spec.sideA.length <= spec.sideB.length ? spec.sideA : spec.sideB;
  return smallerSide.slice(0, FAULT_LANES_MAX);
}

/** Whether a `kill` fault on the node is still in progress at the end of `events`. */
function isBeingKilledByFault(node: string, events: readonly TimedEvent[]): boolean {
  const ended = new Set(events.flatMap(({ body }) => (body.type === 'fault-ended' ? body.fault : [])));
  return events.some(
    ({ body }) =>
      body.type === 'fault-asked' &&
      body.spec.kind === 'kill' &&
      body.spec.nodes.includes(node) &&
      !ended.has(body.fault),
  );
}

/** Returns a note for the start and the end of each fault, a band for its duration, and the lanes that they need. */
function faultsOf(
  events: readonly TimedEvent[],
  t: TranslateSequence,
): { steps: Step[]; spans: Span[]; lanes: Set<string> } {
  const faults = events.flatMap(({ atMs, body }, index) => {
    if (body.type === 'fault-asked') return { atMs, spec: body.spec, id: body.endsAtMs === null ? null : body.fault };
    // Show a node kill as a fault too. Skip it if a `kill` fault requested it, because that fault is already shown.
    if (body.type !== 'node-kill-asked' || isBeingKilledByFault(body.node, events.slice(0, index))) return [];
    return { atMs, spec: { kind: 'kill', nodes: [body.node] } satisfies FaultSpec, id: null };
  });
  const [steps, spans, allLanes]: [Step[], Span[], Set<string>] = [[], [], new Set()];
  for (const { atMs, spec, id } of faults.slice(-FAULTS_MAX)) {
    const lanes = faultLanesOf(spec);
    const note = { kind: 'note', lane: lanes[0] ?? SERVICE_LANE } as const;
    for (const lane of lanes) allLanes.add(lane);
    steps.push({ ...note, atMs, tone: 'warning', label: t('sequence.fault'), title: kindOf(spec).describe(spec, t) });
    // An instantaneous fault, such as a kill, has a null `id` and gets no band.
    if (id === null) continue;
    const toMs = events.find(({ body }) => body.type === 'fault-ended' && body.fault === id)?.atMs ?? null;
    spans.push({ kind: 'fault', lanes, fromMs: atMs, toMs });
    if (toMs === null) continue;
    const title = t('sequence.fault-ended', { took: formatMs(toMs - atMs) });
    steps.push({ ...note, atMs: toMs, tone: 'plain', label: t('sequence.healed'), title });
  }
  return { steps, spans, lanes: allLanes };
}

/** The members that lead after an event; null if the event is not about leadership. */
function leadersAfter({ body }: TimedEvent): readonly string[] | null {
  if (body.type === 'store-leader-changed' || body.type === 'store-split-brain-ended') return [body.leader];
  if (body.type === 'store-split-brain') return body.leaders;
  return body.type === 'store-no-leader' ? [] : null;
}

/** Returns a note for each election in a replicated store, and a stripe for each period in which a member led. */
function leadershipOf(events: readonly TimedEvent[], t: TranslateSequence): { steps: Step[]; spans: Span[] } {
  const changes = events.filter((event) => leadersAfter(event) !== null);
  const [first] = changes;
  const initialLeader = first !== undefined && 'previous' in first.body ? first.body.previous : null;
  const spans = changes.map((change, index): Span => {
    const toMs = changes[index + 1]?.atMs ?? null;
    return { kind: 'leader', lanes: leadersAfter(change) ?? [], fromMs: change.atMs, toMs };
  });
  if (initialLeader !== null)
    spans.push({ kind: 'leader', lanes: [initialLeader], fromMs: null, toMs: first?.atMs ?? null });
  const label = t('sequence.role.leader', { term: 'leader' });
  const steps = changes.flatMap(({ atMs, body }): Step[] =>
    body.type === 'store-leader-changed'
      ? [
          {
            kind: 'note',
            lane: body.leader,
            tone: 'leader',
            atMs,
            label,
            title: t('sequence.elected', { node: body.leader }),
          },
        ]
      : [],
  );
  return { steps, spans };
}
