/** Virtualised table of tasks, newest first. */
import { Button, CloseButton, Select } from '@mantine/core';
import { useCallback } from 'react';
import type { AttemptsResponse, TaskEventView, TaskView } from '#protocol/tasks.ts';
import { formatMs } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip } from '../../shared/parts/NodeChip.tsx';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { Outcome, toneOf } from '../../shared/ui/StateText.tsx';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { TextBox } from '../../shared/ui/fields.tsx';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { NO_FILTER, KIND_CHOICES, payloadText, POLL_MS, STATUS_CHOICES, type Filter } from './task-view.ts';
import styles from './tasks.module.css';

type Props = { tasks: readonly TaskView[]; chosen: string | null; onChoose: (id: string) => void };

export function TaskTable({ tasks, chosen, onChoose }: Props) {
  return (
    <Table
      label={t('tasks.recent')}
      scroll="long"
      rows={tasks}
      keyOf={({ id }) => id}
      isChosen={({ id }) => id === chosen}
      columns={[
        {
          title: t('field.id'),
          mono: true,
          className: 'dim',
          cell: ({ id }) => (
            <RowButton aria-label={t('tasks.show', { id })} aria-pressed={id === chosen} onClick={() => onChoose(id)}>
              {id.length > 20 ? `${id.slice(0, 12)}…` : id}
            </RowButton>
          ),
        },
        { title: t('field.kind'), cell: ({ kind }) => kind },
        { title: t('field.payload'), mono: true, wide: true, cell: ({ payload }) => payloadText(payload) },
        { title: t('field.status'), cell: ({ status }) => <Outcome status={status}>{t(`task.${status}`)}</Outcome> },
        { title: t('field.result'), num: true, cell: resultOf },
        { title: t('field.worker'), cell: ({ assigned_to: node }) => (node ? <NodeChip node={node} /> : '–') },
        { title: t('field.attempts'), num: true, hideWhenNarrow: true, cell: ({ attempts }) => attempts },
        { title: t('field.took'), num: true, cell: ({ took_ms: tookMs }) => formatMs(tookMs) },
      ]}
    />
  );
}

function resultOf({ status, error, result }: TaskView) {
  const text = payloadText((status === 'failed' ? error : result) ?? '–');
  return (
    <span className={styles['result']} title={text}>
      {text}
    </span>
  );
}

type FilterProps = { filter: Filter; onChange: (filter: Filter) => void; onRedrive: () => void };

/** Filter controls for the task table. */
export function TaskFilters({ filter, onChange, onRedrive }: FilterProps) {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const workers = nodes.filter((node) => node.role === 'worker').map((node) => node.node);
  const set = (part: Partial<Filter>): void => onChange({ ...filter, ...part });
  return (
    <div className="row toolbar" role="search" aria-label={t('tasks.filter')}>
      <TextBox
        inside={t('tasks.search')}
        value={filter.search}
        onChange={(text) => set({ search: text })}
        maxLength={200}
        w={220}
      />
      <Select
        aria-label={t('field.status')}
        data={STATUS_CHOICES.map((value) => ({
          value,
          label: t(value === 'all' ? 'tasks.all-statuses' : `task.${value}`),
        }))}
        value={filter.status}
        onChange={(value) => set({ status: value ?? 'all' })}
        w={140}
      />
      <Select
        aria-label={t('field.kind')}
        data={KIND_CHOICES.map((value) => ({ value, label: value === 'all' ? t('tasks.all-kinds') : value }))}
        value={filter.kind}
        onChange={(value) => set({ kind: value ?? 'all' })}
        w={130}
      />
      <Select
        aria-label={t('field.worker')}
        data={[{ value: '', label: t('tasks.all-workers') }, ...workers.map((value) => ({ value, label: value }))]}
        value={filter.worker}
        onChange={(value) => set({ worker: value ?? '' })}
        searchable={workers.length > 12}
        w={140}
      />
      {filter.batch !== '' && (
        <span className="row small">
          {t('tasks.only-order', { order: filter.batch })}
          <CloseButton size="xs" aria-label={t('tasks.all-orders')} onClick={() => set({ batch: '' })} />
        </span>
      )}
      {filter !== NO_FILTER && (
        <Button variant="subtle" onClick={() => onChange(NO_FILTER)}>
          {t('tasks.clear')}
        </Button>
      )}
      <Button className="push" onClick={onRedrive}>
        {t('redrive.open')}
      </Button>
    </div>
  );
}

/** Timeline of one task's attempts. */
export function TaskAttempts({ id, onClose }: { id: string; onClose: () => void }) {
  const read = useCallback(() => getClient().call('tasks.attempts', { id }), [id]);
  // Any client can retry a failed task, so only a task that is done is final.
  const pollMs = ({ status }: AttemptsResponse): number | null => (status === 'done' ? null : POLL_MS);
  const { value: response, error, refresh } = useFetched(read, { pollMs });
  const retry = (): Promise<void> => callPanel('tasks.redrive', { ids: [id] }).then(refresh);
  const first = response?.history[0];
  return (
    <Section
      title={t('attempts.title')}
      aside={<CloseButton size="sm" aria-label={t('attempts.close')} onClick={onClose} />}
    >
      <div className="pad scroll" tabIndex={0} role="group" aria-label={t('attempts.title')}>
        <p className="mono">{id}</p>
        {error && <p className="dim">{describeFailure(error).what}</p>}
        {response && (
          <p className="dim">
            <Outcome status={response.status}>{t(`task.${response.status}`)}</Outcome>
            {' · '}
            {t('field.counted', { what: t('field.attempts'), count: response.attempts })}
          </p>
        )}
        <ol className="story" aria-label={t('attempts.history', { id })}>
          {response?.history.map((event, at) => (
            <li key={`${event.what}-${event.at}-${at}`} data-tone={toneOf(event.what)}>
              <AttemptEvent event={event} sinceMs={first ? Date.parse(event.at) - Date.parse(first.at) : 0} />
            </li>
          ))}
        </ol>
        {response?.status === 'failed' && <Button onClick={() => fireAndForget(retry())}>{t('action.again')}</Button>}
      </div>
    </Section>
  );
}

function AttemptEvent({ event, sinceMs: elapsedMs }: { event: TaskEventView; sinceMs: number }) {
  return (
    <>
      <span className="row">
        <span className="num">{formatClock(Date.parse(event.at), true)}</span>
        <span className="num dim">{`+ ${formatMs(elapsedMs)}`}</span>
      </span>
      <span className={styles['event']}>
        {describe(event)}
        {event.what === 'leased' && (
          <>
            {' '}
            <NodeChip node={event.worker} />
          </>
        )}
      </span>
    </>
  );
}

function describe(event: TaskEventView): string {
  switch (event.what) {
    case 'leased':
      return t('task-event.leased', { attempt: event.attempt, token: event.token });
    case 'retried': {
      const waitMs = Math.max(0, Date.parse(event.not_before) - Date.parse(event.at));
      return t('task-event.retried', { reason: event.reason, wait: formatMs(waitMs) });
    }
    case 'done':
      return t('task-event.done', { result: String(event.result ?? '–') });
    case 'failed':
      return t('task-event.failed', { reason: event.reason ?? '–' });
    default:
      return t(`task-event.${event.what}`);
  }
}
