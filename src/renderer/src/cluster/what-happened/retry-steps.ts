/**
 * Builds the second part of the "What happened?" diagram for a worker. It shows the worker's tasks being requeued, and
 * follows one task to its result.
 */
import { ofType, type EventOf } from '#core/shared/sequence/node-failure.ts';
import type { Step } from '#core/shared/sequence/sequence.ts';
import { t } from '../messages/i18n.ts';
import { describeLostLeases } from '../../shared/parts/describe-event.ts';
import { formatTimestamp } from '../../shared/ui/format-clock.ts';
import { timesOf, type MonitoredFailure } from './failure-steps.ts';

export function retrySteps(failure: MonitoredFailure): Step[] {
  const { node, monitor, events, ownEvents } = failure;
  const loss = ofType(events, 'leases-lost').find(({ payload }) => payload.node === node);
  const [death] = ofType(ownEvents, 'member-dead');
  const timeouts = death === undefined ? [] : timeoutSteps(death, monitor);
  if (loss === undefined) {
    if (death?.payload.inFlight !== 0 || timeouts.length > 0) return timeouts;
    const texts = { label: t('outage.label.no-tasks'), title: t('outage.no-tasks', { node }) };
    return [{ ...timesOf(death), ...texts, kind: 'note', lane: monitor, tone: 'plain' }];
  }
  const { requeued, failed } = loss.payload;
  const requeue: Step = {
    ...timesOf(loss),
    kind: 'note',
    lane: monitor,
    tone: failed > 0 ? 'error' : 'warning',
    label: t(requeued > 0 ? 'outage.label.requeue' : 'outage.label.failed'),
    title: describeLostLeases(loss.payload),
    reason: t(failed > 0 ? 'outage.requeue.why-failed' : 'outage.requeue.why', { node }),
  };
  return [...timeouts, requeue, ...followedTaskSteps(failure, loss)];
}

/** The master reports timeouts only with its verdict, so they are drawn at that time. */
function timeoutSteps(death: EventOf<'member-dead'>, monitor: string): Step[] {
  const { node, timedOut: count } = death.payload;
  if (count === undefined) return [];
  const texts = {
    label: t('outage.label.timeout'),
    title: t('outage.timed-out', { node, count }),
    reason: t('outage.timed-out.why'),
  };
  return [{ ...timesOf(death), ...texts, kind: 'note', lane: monitor, tone: 'error' }];
}

function followedTaskSteps({ node, monitor, events }: MonitoredFailure, loss: EventOf<'leases-lost'>): Step[] {
  const [followed] = loss.payload.followed;
  if (followed === undefined) return [];
  const id = `${followed.kind} ${followed.task}`;
  const task = followed.task.length > 12 ? followed.task.slice(-8) : followed.task;
  const isAboutTask = ({ payload }: { payload: { node: string; task: string } }): boolean =>
    payload.node === node && payload.task === followed.task;
  const dispatch = (worker: string) => ({ kind: 'arrow', from: monitor, to: worker, style: 'plain' }) as const;
  // Derive the time of the first dispatch from how long the worker had held the lease.
  const atMs = loss.atMs - followed.heldMs;
  const firstAttempt: Step = {
    ...dispatch(node),
    atMs,
    label: t('outage.label.task'),
    title: t('outage.dispatched', { monitor, task, node }),
    details: [formatTimestamp(atMs, true), id],
  };
  const retries = ofType(events, 'task-retried')
    .filter(isAboutTask)
    .map((retry): Step => {
      const { worker, attempt } = retry.payload;
      const title = t('event.task-retried', { task, worker, attempt });
      return { ...timesOf(retry, id), ...dispatch(worker), label: t('outage.label.retry'), title };
    });
  const ends = ofType(events, 'task-retry-ended')
    .filter(isAboutTask)
    .map((end): Step => {
      const { worker } = end.payload;
      // No worker returned a result: the task failed, or its client gave up.
      if (worker === null) {
        const texts = { label: t('outage.label.failed'), title: t('event.task-retry-failed', { task }) };
        return { ...timesOf(end, id), ...texts, kind: 'note', lane: monitor, tone: 'error' };
      }
      const texts = { label: t('outage.label.result'), title: t('event.task-retry-done', { task, worker }) };
      return { ...timesOf(end, id), ...texts, kind: 'arrow', from: worker, to: monitor, style: 'success' };
    });
  return [firstAttempt, ...retries, ...ends];
}
