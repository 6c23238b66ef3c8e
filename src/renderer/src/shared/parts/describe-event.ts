/**
 * Describes a journal event as a sentence, with its node and severity. Each function handles one family of events and
 * returns null for any other event.
 */
import { isErrorCode, OrreryError } from '#protocol/errors.ts';
import { UNKNOWN_EXIT_CODE } from '#core/shared/state/exit-cause.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import type { MonitorEvent, StoreReason } from '#protocol/stream.ts';
import { fixed, formatBytes, formatMs } from '#core/shared/format.ts';
import type { PayloadOf } from '#core/shared/sequence/node-failure.ts';
import type { MessageValues } from '#core/shared/texts.ts';
import { t, type MessageKey } from '../messages/i18n.ts';
import { describeFault, describeMeasured, describeCleanupCheck } from './describe-fault.ts';
import { describeDecision, describeSettings, isChange } from './describe-scaling.ts';
import type { Colour } from '../ui/canvas.ts';

/** `asked` marks a requested action, and `retry` a warning. */
export type Tone = 'plain' | 'asked' | 'ok' | 'retry' | 'error';
export const TONE_COLOURS: Record<Tone, Colour> = {
  plain: 'line-strong',
  asked: 'accent',
  ok: 'ok',
  retry: 'retry',
  error: 'error',
};
export type EventText = { text: string; node: string | null; request: string | null; tone: Tone };

type EventBody = Pick<JournalEvent, 'body'>;
type EventKey<Key = MessageKey> = Key extends `event.${infer Name}` ? Name : never;
type EventDescriber = (tone: Tone, key: EventKey, values?: MessageValues, node?: string | null) => EventText;

/**
 * Turns an event's fields into parameters for a translated message. Durations are formatted and lose their `Ms` suffix,
 * so `tookMs` fills the placeholder `{took}`.
 */
function valuesOf(event: object): MessageValues {
  const entries = Object.entries(event).flatMap(([name, value]): [string, string | number][] => {
    if (typeof value === 'string') return [[name, value]];
    if (typeof value !== 'number') return [];
    if (name.endsWith('Ms')) return [[name.slice(0, -2), formatMs(value)]];
    return [[name, name === 'bytes' ? formatBytes(value) : name === 'phi' ? fixed(value, 1) : value]];
  });
  return Object.fromEntries(entries);
}

/**
 * Returns a function that translates the message `event.<key>` for this event. The event's fields fill the
 * placeholders, and `node` defaults to the event's node.
 */
const describerOf =
  (event: { type: string; node?: string }): EventDescriber =>
  (tone, key, values, node = event.node ?? null) => ({
    text: t(`event.${key}`, { ...valuesOf(event), ...values }),
    node,
    request: null,
    tone,
  });

/**
 * Describes a journal event as text. Returns null for events that are not shown to users, such as periodic monitor
 * snapshots. The end of a fault names the fault only if its start is among the `related` events.
 */
export function describeEvent({ body }: EventBody, related: readonly EventBody[] = []): EventText | null {
  if (body.type === 'monitor-event')
    return describeMember(body.event) ?? describeStore(body.event) ?? describeRetry(body.event);
  return describeCluster(body) ?? describeFaults(body, related) ?? describeNode(body) ?? describeLeadership(body);
}

function describeCluster(body: JournalBody): EventText | null {
  const describe = describerOf(body);
  switch (body.type) {
    case 'cluster-starting':
      if (body.project !== undefined) return describe('asked', 'project-opened', { name: body.project.name });
      return describe('asked', body.adopted ? 'cluster-adopted' : 'cluster-starting', { engine: body.engineTitle });
    case 'cluster-stopping':
      if (body.project !== undefined) return describe('asked', 'project-closing', { name: body.project });
      return describe('asked', body.keepVolumes ? 'cluster-stopping-keep' : 'cluster-stopping');
    case 'cluster-stopped':
      if (body.project !== undefined) return describe('plain', 'project-closed', { name: body.project });
      return describe('plain', 'cluster-stopped', body.left);
    case 'cluster-kept':
    case 'cluster-endpoints':
      return describe('plain', body.type);
    case 'cluster-ready':
    case 'engine-back':
    case 'host-back':
      return describe('ok', body.type);
    case 'cluster-not-started':
      return describe('error', body.project === undefined ? body.type : 'project-not-up');
    case 'volumes-lost':
    case 'engine-lost':
    case 'host-lost':
    case 'journal-trouble':
      return describe('error', body.type);
    case 'monitor-connected':
      return describe('ok', body.type, {}, body.monitor);
    case 'monitor-lost':
      return describe('retry', body.type, {}, body.monitor);
    case 'request-sent': {
      const { id, kind, outcome, worker, code } = body.request;
      const tone = outcome === 'ok' || isInputError(code) ? 'plain' : outcome === 'error' ? 'error' : 'retry';
      const values = { ...valuesOf(body.request), what: t(`request.${kind}`), outcome: t(`outcome.${outcome}`) };
      return { ...describe(tone, body.type, values, worker), request: id };
    }
    case 'load-started':
      return describe('asked', body.type, { by: t(`actor.${body.by}`) });
    case 'load-rate-changed':
      return describe('asked', body.type, {});
    case 'load-finished':
      return describe('plain', body.type, {
        state: t(`load.state.${body.state}`),
        verdict: t(`load.brief.${body.verdict}`),
      });
    default:
      return null;
  }
}

function nameOfFault(fault: string, related: readonly EventBody[]): string {
  const start = related.find(({ body }) => body.type === 'fault-asked' && body.fault === fault)?.body;
  return start?.type === 'fault-asked' ? describeFault(start.spec) : t('faults.earlier');
}

function describeFaults(body: JournalBody, related: readonly EventBody[]): EventText | null {
  const describe = describerOf(body);
  switch (body.type) {
    case 'fault-asked':
      return describe('asked', body.type, { what: describeFault(body.spec), by: t(`actor.${body.by}`) });
    case 'fault-measured':
      if (body.phase === 'before' || body.measures.length === 0) return null;
      return describe('plain', body.type, { text: describeMeasured(body) });
    case 'fault-ended':
      // Show no end event for instant faults such as a kill, which end with reason `done`. The affected node's events
      // already describe them.
      if (body.reason === 'done') return null;
      return describe(body.reason === 'failed' ? 'error' : 'ok', `fault-ended-${body.reason}`, {
        fault: nameOfFault(body.fault, related),
        why: body.why ?? '',
      });
    case 'faults-proved':
      return { ...describeCleanupCheck(body), node: null, request: null };
    default:
      return null;
  }
}

function describeNode(body: JournalBody): EventText | null {
  const describe = describerOf(body);
  // `found` means that the container was already running when Orrery first saw it. Several startup events carry this
  // flag, so show only one of them.
  if ('found' in body && body.found === true)
    return body.type === 'node-wanted' ? describe('plain', 'node-found') : null;
  switch (body.type) {
    case 'node-launched':
    case 'node-started':
    case 'node-removed':
      return describe('plain', body.type);
    case 'node-ready':
      return describe('ok', body.type);
    case 'node-not-ready':
    case 'node-failed':
      return describe('error', body.type);
    case 'node-wanted':
    case 'node-kill-asked':
    case 'node-remove-asked':
    case 'node-respawn-asked':
      return describe('asked', body.type, { by: t(`actor.${body.by}`) });
    case 'node-stop-asked':
      return describe('asked', body.restart ? 'node-restart-asked' : body.type, { by: t(`actor.${body.by}`) });
    case 'node-held-down':
      return describe('asked', body.held ? 'node-held' : 'node-released');
    case 'node-exited': {
      const isExpected = body.cause === 'removed' || body.cause === 'stopped' || body.cause === 'finished';
      const values = { cause: t(`cause.${body.cause}`), code: body.exitCode };
      return describe(
        isExpected ? 'plain' : 'error',
        body.exitCode === UNKNOWN_EXIT_CODE ? 'node-ended' : body.type,
        values,
      );
    }
    case 'node-paused':
      return describe('retry', body.paused ? 'node-paused' : 'node-unpaused');
    case 'service-unhealthy':
      return describe('error', body.type);
    case 'service-lookups':
      return body.failed.length === 0 ? null : describe('error', 'lookups', { hosts: body.failed.join(', ') });
    case 'service-heartbeats':
      return body.missing ? describe('error', 'heartbeats-missing') : describe('ok', 'heartbeats-back');
    default:
      return null;
  }
}

/**
 * The suspicion level (φ) at which a heartbeat counts as overdue. Below it, the heartbeat still has more than a 10%
 * chance of arriving. A node suspected at such a low level must have been suspected for another reason.
 */
const OVERDUE_PHI_MIN = 1;

/**
 * Returns why a node was suspected: `silent` if its suspicion level φ reached the threshold, or `disconnected` if its
 * connection closed first. Events from older recordings and external programs do not include the threshold. For those,
 * the result is `unknown` if φ is low.
 */
export function suspicionCauseOf(event: PayloadOf<'member-suspect'>): 'silent' | 'disconnected' | 'unknown' {
  const { phi, judged } = event;
  if (judged === undefined) return phi < OVERDUE_PHI_MIN ? 'unknown' : 'silent';
  return phi < judged.threshold ? 'disconnected' : 'silent';
}

export const describeLostLeases = ({ node, requeued, failed }: PayloadOf<'leases-lost'>): string =>
  t(failed === 0 ? 'event.leases-lost' : 'event.leases-lost-failed', { node, requeued, failed });

/** Describes what the master did with the tasks of a dead worker. */
function describeRetry(event: MonitorEvent): EventText | null {
  const describe = describerOf(event);
  switch (event.type) {
    case 'leases-lost':
      return {
        text: describeLostLeases(event),
        node: event.node,
        request: null,
        tone: event.failed > 0 ? 'error' : 'retry',
      };
    case 'task-retried':
      return describe('plain', event.type, {}, event.worker);
    case 'task-retry-ended':
      if (event.worker === null) return describe('error', 'task-retry-failed');
      return describe('ok', 'task-retry-done', {}, event.worker);
    default:
      return null;
  }
}

/** Describes leader changes in a project's replicated store. */
function describeLeadership(body: JournalBody): EventText | null {
  const describe = describerOf(body);
  switch (body.type) {
    case 'store-leader-changed': {
      const { leader, previous } = body;
      const key = previous === null ? 'leader-found' : previous === leader ? 'leader-back' : 'leader-changed';
      return describe(previous === null ? 'plain' : 'ok', key, {}, leader);
    }
    case 'store-no-leader':
      return describe('error', body.previous === null ? 'no-leader' : 'leader-lost', {}, body.previous);
    case 'store-split-brain':
      return describe('error', 'split-brain', { leaders: body.leaders.join(', ') }, body.leaders[0] ?? null);
    case 'store-split-brain-ended':
      return describe('ok', 'split-brain-ended', {}, body.leader);
    default:
      return null;
  }
}

function describeMember(event: MonitorEvent): EventText | null {
  const describe = describerOf(event);
  switch (event.type) {
    case 'member-joined':
      return describe('plain', event.external === undefined ? 'member-joined' : 'external-joined');
    case 'member-ready':
    case 'member-trusted':
    case 'member-draining':
    case 'member-left':
    case 'member-standby':
    case 'member-promoted':
      return describe('plain', event.type);
    case 'member-suspect':
      return describe('retry', `member-suspect-${suspicionCauseOf(event)}`);
    case 'worker-ejected':
    case 'stop-requested':
      return describe('retry', event.type);
    case 'member-dead':
      if (event.cause === 'replaced') return describe('plain', 'member-replaced');
      if (event.cause === 'phi-and-probe') return describe('error', 'member-dead-silent');
      return describe('error', event.type, { cause: t(`verdict.cause.${event.cause}`) });
    case 'disk-trouble':
      return describe('error', event.type);
    case 'peer-refused': {
      const { times = 1, reason } = event;
      return describe('error', event.type, { reason: times > 1 ? `${reason} (${times}×)` : reason });
    }
    case 'took-over':
      return describe('ok', event.wasStandby ? 'took-over' : 'took-over-cold');
    case 'autoscaler-set':
      return { text: describeSettings(event.settings), node: null, request: null, tone: 'asked' };
    case 'scaling-decided': {
      // Use the warning colour if the decision left the worker count unchanged.
      const tone = isChange(event.decision) ? 'asked' : 'retry';
      return { text: describeDecision(event.decision), node: null, request: null, tone };
    }
    default:
      return null;
  }
}

/**
 * Describes why a shard's replica set changed, or why a repair started or was abandoned. Older journals and recordings
 * store the reason as a sentence instead of a code; it is returned unchanged.
 */
export const describeReason = (reason: StoreReason | string): string =>
  typeof reason === 'string'
    ? reason
    : t(`repair.reason.${reason.code}`, 'node' in reason ? { node: reason.node } : {});

/** True for rebalancing, as when a datanode joins: replicas move, but none was lost. */
const isRebalancing = ({ reason }: { reason?: StoreReason | string }): boolean =>
  typeof reason === 'object' && reason.code === 'rebalanced';

/** Describes the headnode's events about shards and replicas. */
function describeStore(event: MonitorEvent): EventText | null {
  const describe = describerOf(event);
  switch (event.type) {
    case 'view-changed': {
      const { shard, epoch, primary } = event.view;
      return describe('plain', event.type, { shard, epoch, primary: primary ?? '–' }, primary);
    }
    case 'repair-started':
      return describe(
        isRebalancing(event) ? 'plain' : 'retry',
        event.type,
        { reason: describeReason(event.reason) },
        event.to,
      );
    case 'repair-abandoned':
      return describe('retry', event.type, { reason: describeReason(event.reason) }, event.to);
    case 'repair-finished':
      return describe(isRebalancing(event) ? 'plain' : 'ok', event.type, {}, event.to);
    case 'corruption-found':
      return describe('error', event.type, { remedy: t(`remedy.${event.remedy}`) });
    case 'views-lost':
      return describe('error', event.type, { nodes: event.waitingFor.join(', ') });
    case 'views-rebuilt': {
      const [doubtful, lost] = [event.doubtful.length, event.lost.length];
      return describe(doubtful + lost > 0 ? 'error' : 'ok', event.type, { doubtful, lost });
    }
    default:
      return null;
  }
}

const INPUT_ERROR_STATUSES: ReadonlySet<number> = new Set([400, 404, 413, 422]);

/** Whether a request was rejected for its input, such as a misspelt city. The cluster itself worked. */
function isInputError(code: string | undefined): boolean {
  return isErrorCode(code) && INPUT_ERROR_STATUSES.has(new OrreryError(code).status);
}
