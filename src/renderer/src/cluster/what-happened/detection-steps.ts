/**
 * Builds the first part of the "What happened?" diagram: the fault, the last heartbeat, the suspicion, the "declared
 * dead" verdict and the node's return.
 */
import { fixed, formatMs } from '#core/shared/format.ts';
import { ofType, type FailureEvent, type NodeFailure, type PayloadOf } from '#core/shared/sequence/node-failure.ts';
import type { NoteTone, Span, Step } from '#core/shared/sequence/sequence.ts';
import { t, type MessageKey } from '../messages/i18n.ts';
import { describeEvent, suspicionCauseOf } from '../../shared/parts/describe-event.ts';
import { describeFault } from '../../shared/parts/describe-fault.ts';
import { formatTimestamp } from '../../shared/ui/format-clock.ts';
import { RUNTIME_LANE, timesOf } from './failure-steps.ts';

/**
 * Returns the diagram steps for a failure and its detection. `runtime` is the display name of what runs the nodes, such
 * as "Docker".
 */
export function detectionSteps(failure: NodeFailure, runtime: string): Step[] {
  return [
    ...faultSteps(failure),
    ...lastHeartbeat(failure),
    ...failure.ownEvents.flatMap((event) => [
      ...runtimeSteps(event, failure),
      ...monitorSteps(event, failure, runtime),
    ]),
  ];
}

/**
 * Returns the periods that the diagram marks on the failed node's lane: one per fault, and one from each process exit
 * to the next start.
 */
export function detectionSpans(failure: NodeFailure): Span[] {
  const { node, faults, ownEvents } = failure;
  const lanes = [node];
  const bands = faults.map((fault): Span => {
    const { start, end } = effectivePeriodOf(fault, failure);
    return { kind: 'fault', lanes, fromMs: start.atMs, toMs: end?.atMs ?? null };
  });
  const gaps = ofType(ownEvents, 'node-exited').map((exit): Span => {
    const start = ofType(ownEvents, 'node-started').find(({ seq }) => seq > exit.seq);
    return { kind: 'down', lanes, fromMs: exit.atMs, toMs: start?.atMs ?? null };
  });
  return [...bands, ...gaps];
}

/**
 * Returns the events that mark when a fault actually started and ended. A pause takes effect some time after Orrery
 * requests it, so its times come from the runtime's freeze and resume reports. For other faults, the end is capped at
 * the fault's expiry, because the journal records the end only after it has been verified.
 */
function effectivePeriodOf(
  { start, end }: NodeFailure['faults'][number],
  { node, events }: NodeFailure,
): { start: FailureEvent; end: FailureEvent | undefined } {
  const { spec, endsAtMs } = start.payload;
  const reports = ofType(events, 'node-paused').filter(({ seq, payload }) => payload.node === node && seq > start.seq);
  // The runtime reports both the freeze and the resume as `node-paused`, in that order.
  const [frozen, resumed] = spec.kind === 'pause' ? reports : [];
  const endCappedAtExpiry = end && { ...end, atMs: Math.min(end.atMs, endsAtMs ?? Infinity) };
  return { start: frozen ?? start, end: resumed ?? endCappedAtExpiry };
}

function faultSteps(failure: NodeFailure): Step[] {
  const { node } = failure;
  return failure.faults.flatMap((fault): Step[] => {
    const { start, end } = effectivePeriodOf(fault, failure);
    const title = describeFault(fault.start.payload.spec);
    const reason = t('outage.injected-by', { by: t(`actor.${fault.start.payload.by}`) });
    const injection: Step = { ...timesOf(start), ...note(node, 'warning', 'sequence.fault'), title, reason };
    if (end === undefined) return [injection];
    const ending = t('sequence.fault-ended', { took: formatMs(end.atMs - start.atMs) });
    return [injection, { ...timesOf(end, title), ...note(node, 'plain', 'sequence.healed'), title: ending }];
  });
}

/**
 * When the failure began: the time at which its first fault took effect, or the node's first failure event if that is
 * earlier.
 */
export function startOf(failure: NodeFailure): number {
  const faultStarts = failure.faults.map((fault) => effectivePeriodOf(fault, failure).start);
  return Math.min(...[...faultStarts, ...failure.ownEvents.slice(0, 1)].map(({ atMs }) => atMs));
}

const note = (lane: string, tone: NoteTone, label: MessageKey) =>
  ({ kind: 'note', lane, tone, label: t(label) }) as const;

/**
 * Returns the step for the node's last heartbeat. Heartbeats are not in the journal, so its time is derived from the
 * `member-dead` event, which records how long the node had been silent.
 */
function lastHeartbeat({ node, monitor, ownEvents }: NodeFailure): Step[] {
  const [death] = ofType(ownEvents, 'member-dead');
  if (death === undefined || monitor === null) return [];
  // `judged`, if present, holds the failure detector's threshold and mean heartbeat interval.
  const { silentMs, judged } = death.payload;
  const atMs = death.atMs - silentMs;
  const interval = judged === undefined ? [] : [t('outage.heartbeat-interval', { interval: formatMs(judged.meanMs) })];
  const details = [formatTimestamp(atMs, true), ...interval];
  const [label, title] = [t('outage.label.heartbeat'), t('outage.last-heartbeat', { node })];
  return [{ kind: 'arrow', from: node, to: monitor, style: 'plain', atMs, label, title, details }];
}

/**
 * Returns the steps for a runtime event: a request to kill, stop, pause or start the node, or a report that it exited
 * or became ready. Other events give no steps.
 */
function runtimeSteps(event: FailureEvent, { node, faults }: NodeFailure): Step[] {
  const { payload } = event;
  const request = (label: MessageKey, title: string): Step[] => [
    { ...timesOf(event), kind: 'arrow', from: RUNTIME_LANE, to: node, style: 'plain', label: t(label), title },
  ];
  switch (payload.type) {
    case 'node-kill-asked':
      return request('outage.label.kill', describeEvent({ body: payload })?.text ?? '');
    case 'node-stop-asked':
      return request('outage.label.stop', describeEvent({ body: payload })?.text ?? '');
    case 'node-paused':
      // Skip this event if the failure includes a pause fault, because `faultSteps` already draws the pause.
      if (faults.some(({ start }) => start.payload.spec.kind === 'pause')) return [];
      return request(
        payload.paused ? 'outage.label.pause' : 'outage.label.resume',
        describeEvent({ body: payload })?.text ?? '',
      );
    case 'node-started':
      return request('outage.label.start', t('outage.restarted', { node }));
    case 'node-exited': {
      const title = describeEvent({ body: payload })?.text ?? '';
      return [{ ...timesOf(event), ...note(node, 'error', 'outage.label.exited'), title }];
    }
    case 'node-ready':
      return [
        { ...timesOf(event), ...note(node, 'success', 'outage.label.ready'), title: t('outage.ready', { node }) },
      ];
    default:
      return [];
  }
}

/**
 * Returns the steps for a decision by the node's monitor (the master or headnode), such as suspecting the node or
 * declaring it dead. Other events give no steps.
 */
function monitorSteps(event: FailureEvent, { node, monitor }: NodeFailure, runtime: string): Step[] {
  if (monitor === null) return [];
  const { payload } = event;
  const names = { node, monitor, runtime };
  switch (payload.type) {
    case 'member-suspect': {
      const reason = t(`outage.suspect.${suspicionCauseOf(payload)}`, { ...names, ...detectorValues(payload) });
      const title = t('outage.suspect', names);
      return [{ ...timesOf(event), ...note(monitor, 'warning', 'outage.label.suspect'), title, reason }];
    }
    case 'member-dead': {
      const title = t('outage.dead', names);
      const reason = deathReason(payload, runtime);
      const verdict: Step = { ...timesOf(event), ...note(monitor, 'error', 'outage.label.dead'), title, reason };
      // The cause `engine` means that the runtime told the monitor about the exit. Draw that message before the
      // verdict.
      if (payload.cause !== 'engine') return [verdict];
      const report = { label: t('outage.label.exit-report'), title: t('outage.exit-report', names) };
      return [
        { ...timesOf(event), ...report, kind: 'arrow', from: RUNTIME_LANE, to: monitor, style: 'plain' },
        verdict,
      ];
    }
    case 'member-draining':
    case 'member-left': {
      const title = t(`event.${payload.type}`, names);
      return [{ ...timesOf(event), ...note(monitor, 'plain', `outage.label.${payload.type}`), title }];
    }
    case 'member-joined': {
      const texts = { label: t('outage.label.join'), title: t('outage.rejoined', names) };
      return [{ ...timesOf(event), ...texts, kind: 'arrow', from: node, to: monitor, style: 'plain' }];
    }
    default:
      return [];
  }
}

/** Message values for a verdict: the node's silence, its suspicion level φ (`phi`), and the threshold for φ. */
const detectorValues = ({ silentMs, phi, judged }: PayloadOf<'member-suspect' | 'member-dead'>) => ({
  silent: formatMs(silentMs),
  phi: fixed(phi, 1),
  threshold: judged === undefined ? '–' : fixed(judged.threshold, 1),
});

function deathReason(death: PayloadOf<'member-dead'>, runtime: string): string {
  if (death.cause === 'engine') return t('outage.dead.exit', { runtime });
  if (death.cause === 'phi-and-probe') return t('outage.dead.silent', detectorValues(death));
  return t('outage.dead.other', { cause: t(`verdict.cause.${death.cause}`) });
}
