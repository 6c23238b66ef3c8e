/**
 * Builds the second part of the "What happened?" diagram for a datanode. It shows the new replica sets, the
 * re-replication delay, and the transfer of one shard.
 */
import { briefMs, formatBytes, formatMs } from '#core/shared/format.ts';
import type { ShardRecovery } from '#core/shared/sequence/node-failure.ts';
import type { Step } from '#core/shared/sequence/sequence.ts';
import { t } from '../messages/i18n.ts';
import { describeReason } from '../../shared/parts/describe-event.ts';
import { timesOf, type MonitoredFailure } from './failure-steps.ts';

/**
 * Maximum lag between a replica set change and its event, which the headnode emits only after a disk write. The
 * re-replication delay starts at the change itself, so in the journal the delay can look shorter by this amount.
 */
const ANNOUNCEMENT_MS_MAX = 500;

export type RepairSettings = {
  /** The headnode's re-replication delay; null if it is not known. */
  delayMs: number | null;
  /** Whether a missing replica has no datanode to go to. */
  lacksSpare?: boolean;
};

/**
 * Returns the diagram steps for the repair of a failed datanode's shards. Only the `followed` shard is drawn in detail.
 * `delayMs` is the headnode's re-replication delay, or null if unknown.
 */
export function repairSteps(
  failure: MonitoredFailure,
  recoveries: readonly ShardRecovery[],
  followed: ShardRecovery,
  settings: RepairSettings,
): Step[] {
  return [
    removalStep(failure, recoveries, followed),
    ...delayStep(failure, followed, settings),
    ...commandSteps(failure, followed),
    ...transferSteps(failure, followed),
    ...totalStep(failure, recoveries),
  ];
}

function removalStep(
  { node, monitor }: MonitoredFailure,
  recoveries: readonly ShardRecovery[],
  { removal }: ShardRecovery,
): Step {
  const { shard, epoch, primary, members } = removal.payload.view;
  const cause = describeReason(removal.payload.reason);
  const count = recoveries.filter((other) => describeReason(other.removal.payload.reason) === cause).length;
  const view = { shard, epoch, primary: primary ?? '–', members: members.toSorted().join(', ') };
  const texts = {
    label: t('outage.label.replica-set'),
    title: t('outage.removed', { monitor, node, count }),
    reason: `${cause}. ${t('outage.new-view', view)}`,
  };
  const step = { ...timesOf(removal, t('event.view-changed', view)), ...texts };
  if (primary === null) return { ...step, kind: 'note', lane: monitor, tone: 'error' };
  return { ...step, kind: 'arrow', from: monitor, to: primary, style: 'plain' };
}

/**
 * Returns the step for the re-replication delay. The step is omitted if a transfer started before the delay ended, as
 * happens when a datanode joins during the delay.
 */
function delayStep(
  { node, monitor }: MonitoredFailure,
  { removal, starts }: ShardRecovery,
  { delayMs, lacksSpare }: RepairSettings,
): Step[] {
  if (delayMs === null || delayMs === 0) return [];
  const startMs = starts[0]?.atMs;
  if (startMs !== undefined && startMs - removal.atMs < delayMs - ANNOUNCEMENT_MS_MAX) return [];
  const delay = briefMs(delayMs);
  const pending = lacksSpare ? 'outage.wait.no-spare' : 'outage.wait.no-transfer';
  return [
    {
      ...timesOf(removal),
      ...(startMs !== undefined && { endMs: Math.min(startMs, removal.atMs + delayMs) }),
      kind: 'wait',
      lane: monitor,
      label: t('outage.label.wait', { delay }),
      title: t('outage.wait', { monitor, delay }),
      reason: t(startMs === undefined ? pending : 'outage.wait.why', { node }),
    },
  ];
}

/** The headnode's commands to start a transfer, and a note for each transfer that it abandoned. */
function commandSteps({ monitor }: MonitoredFailure, { shard, starts, aborts }: ShardRecovery): Step[] {
  const commands = starts.map((start): Step => {
    const { from, to } = start.payload;
    const texts = { label: t('outage.label.replicate'), title: t('outage.order', { monitor, from, to, shard }) };
    const reason = t('outage.order.why', { from, to });
    return { ...timesOf(start), ...texts, reason, kind: 'arrow', from: monitor, to: from, style: 'plain' };
  });
  const cancellations = aborts.map((abort): Step => {
    const title = t('event.repair-abandoned', {
      shard,
      to: abort.payload.to,
      reason: describeReason(abort.payload.reason),
    });
    return { ...timesOf(abort), kind: 'note', lane: monitor, tone: 'warning', label: t('repair.end.abandoned'), title };
  });
  return [...commands, ...cancellations];
}

function transferSteps({ monitor }: MonitoredFailure, { shard, starts, finish, join }: ShardRecovery): Step[] {
  const start = starts.at(-1);
  if (start === undefined || finish === undefined) return [];
  const { from } = start.payload;
  const { to, records, bytes, tookMs } = finish.payload;
  const values = { monitor, shard, from, to, records, bytes: formatBytes(bytes), took: formatMs(tookMs) };
  const transfer = {
    label: t('outage.label.transfer'),
    title: t('event.repair-finished', values),
    endMs: finish.atMs,
  };
  const acknowledgement = {
    label: t('outage.label.acknowledgement'),
    title: t('outage.acknowledged', values),
    ...(join && {
      reason: t('outage.joined', { ...values, members: join.payload.view.members.toSorted().join(', ') }),
    }),
  };
  return [
    { ...timesOf(start), ...transfer, kind: 'arrow', from, to, style: 'success' },
    { ...timesOf(finish), ...acknowledgement, kind: 'arrow', from, to: monitor, style: 'success' },
  ];
}

/** A summary step for the transfers of all shards, placed at the time of the last transfer. */
function totalStep({ monitor }: MonitoredFailure, recoveries: readonly ShardRecovery[]): Step[] {
  const finishes = recoveries.flatMap(({ finish }) => finish ?? []).toSorted((a, b) => a.seq - b.seq);
  const last = finishes.at(-1);
  if (last === undefined) return [];
  const firstStartMs = Math.min(last.atMs, ...recoveries.flatMap(({ starts }) => starts[0]?.atMs ?? []));
  const values = {
    done: finishes.length,
    count: recoveries.length,
    records: finishes.reduce((sum, { payload }) => sum + payload.records, 0),
    bytes: formatBytes(finishes.reduce((sum, { payload }) => sum + payload.bytes, 0)),
    took: formatMs(last.atMs - firstStartMs),
  };
  const texts = { title: t('outage.replaced', values), reason: t('outage.replaced.total', values) };
  const tone = finishes.length === recoveries.length ? 'success' : 'warning';
  return [{ ...timesOf(last), ...texts, kind: 'note', lane: monitor, tone, label: `${values.done} / ${values.count}` }];
}
