/** Lists the newest orders (task batches) with their progress, and the tasks of the selected order. */
import { Button, NumberInput, Progress } from '@mantine/core';
import { useDidUpdate } from '@mantine/hooks';
import { useCallback, useState } from 'react';
import { BATCH_TASKS_MAX, type BatchView, type TaskView } from '#protocol/tasks.ts';
import { formatMs } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { t } from '../messages/i18n.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { useIsLive } from '../../shared/player/playback.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { Outcome } from '../../shared/ui/StateText.tsx';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { FRUITS, itemName, leftMs, payloadsOf, POLL_MS, untilFinal, type Basket } from './task-view.ts';

const ORDERS_MAX = 50;
const ITEMS_SHOWN = 150;

type Props = {
  chosen: string | null;
  onChoose: (batch: string) => void;
  onItem: (task: string) => void;
  onTable: (batch: string) => void;
};

const fetchOrders = () => getClient().call('tasks.batches', { limit: ORDERS_MAX });

export function Orders({ chosen, onChoose, onItem, onTable }: Props) {
  const batches = useFetched(fetchOrders, { pollMs: () => POLL_MS }).value;
  if (!batches) return null;
  if (batches.length === 0) return <p className="pad dim">{t('orders.none')}</p>;
  const open = batches.find(({ id }) => id === chosen) ?? batches[0];
  return (
    <>
      <Table
        label={t('orders.title')}
        scroll="short"
        rows={batches}
        keyOf={({ id }) => id}
        isChosen={({ id }) => id === open?.id}
        columns={[
          {
            title: t('orders.order'),
            mono: true,
            cell: ({ id, name }) => (
              <RowButton aria-pressed={id === open?.id} onClick={() => onChoose(id)}>
                {name ?? id}
              </RowButton>
            ),
          },
          { title: t('field.state'), cell: ({ state }) => <Outcome status={state}>{t(`order.${state}`)}</Outcome> },
          { title: t('orders.progress'), wide: true, cell: (batch) => <OrderProgress batch={batch} /> },
          { title: t('field.took'), num: true, cell: ({ took_ms: tookMs }) => formatMs(tookMs) },
        ]}
      />
      {open && <Items key={open.id} batch={open} onItem={onItem} onTable={onTable} />}
    </>
  );
}

function OrderProgress({ batch: { id, name, total, done, failed } }: { batch: BatchView }) {
  const ended = done + failed;
  return (
    <span className="row">
      <Progress
        flex={1}
        value={(100 * ended) / Math.max(1, total)}
        color={failed > 0 ? 'var(--error)' : 'var(--ok)'}
        aria-label={t('orders.progress-of', { order: name ?? id })}
      />
      <span className="num">
        {t('orders.n-of-m', { done: ended, total })}
        {failed > 0 && ` (${t('orders.failed', { count: failed })})`}
      </span>
    </span>
  );
}

const STATUS_SYMBOLS: Record<TaskView['status'], string> = { pending: '·', assigned: '▸', done: '✓', failed: '×' };

function Items({ batch, onItem, onTable }: { batch: BatchView; onItem: Props['onItem']; onTable: Props['onTable'] }) {
  const nowMs = useNowMs(1_000);
  const { id } = batch;
  const fetchPage = useCallback(() => getClient().call('tasks.search', { batch: id, after: null, limit: 1_000 }), [id]);
  const { value: newestFirst = [], refresh } = useFetched(fetchPage, { pollMs: (tasks) => untilFinal(...tasks) });
  // A retry of the order makes finished tasks pending again.
  useDidUpdate(refresh, [batch.round, batch.ended_at, batch.failed]);
  const timeLeft = (task: TaskView): string => {
    const ms = leftMs(task, nowMs);
    return ms === null ? '' : t('orders.left', { seconds: Math.ceil(ms / 1_000) });
  };
  const items = newestFirst.toReversed().slice(0, ITEMS_SHOWN);
  return (
    <div className="row between pad">
      <ul className="row" aria-label={t('orders.items', { order: batch.name ?? id })}>
        {items.map((task) => (
          <li key={task.id}>
            <button
              type="button"
              className="chip"
              data-status={task.status}
              aria-label={t('orders.item', { item: itemName(task), status: t(`task.${task.status}`) })}
              onClick={() => onItem(task.id)}
            >
              <span aria-hidden="true">{STATUS_SYMBOLS[task.status]}</span> {itemName(task)}{' '}
              <span className="num dim">{timeLeft(task)}</span>
            </button>
          </li>
        ))}
        {newestFirst.length > items.length && (
          <li className="dim">{t('orders.more', { count: newestFirst.length - items.length })}</li>
        )}
      </ul>
      <Button variant="subtle" onClick={() => onTable(id)}>
        {t('orders.in-table')}
      </Button>
    </div>
  );
}

const PIECES_MAX = 150;
const FIRST_BASKET: Basket = { apple: 2, banana: 1, pear: 2 };

function newOrderId(): string {
  const digits = [...crypto.getRandomValues(new Uint8Array(4))].map((byte) => byte.toString(16).padStart(2, '0'));
  return `order-${digits.join('')}`;
}

/** Form for a fruit order, the demo batch: it submits one task per piece of fruit. */
export function OrderForm({ onOrdered }: { onOrdered: (batch: string) => void }) {
  const [basket, setBasket] = useState(FIRST_BASKET);
  /**
   * The batch ID, which serves as an idempotency key. A retry after a failed submission reuses it; a changed basket
   * gets a new one.
   */
  const [id, setId] = useState(newOrderId);
  const [busy, setBusy] = useState(false);
  const payloads = payloadsOf(basket);
  const canSend = payloads.length > 0 && payloads.length <= BATCH_TASKS_MAX;
  const isLive = useIsLive();
  const order = async (): Promise<void> => {
    setBusy(true);
    const batch = await callPanel('tasks.submit-batch', { id, name: null, kind: 'fruit', payloads });
    setBusy(false);
    if (!batch) return;
    setId(newOrderId());
    onOrdered(batch.id);
  };
  return (
    <form
      className="row bottom"
      aria-label={t('order.title')}
      onSubmit={onFormSubmit(() => canSend && fireAndForget(order()))}
    >
      {FRUITS.map((fruit) => (
        <NumberInput
          key={fruit}
          label={t(`fruit.${fruit}`)}
          value={basket[fruit] ?? 0}
          onChange={(value) => {
            setBasket((previous) => ({ ...previous, [fruit]: Math.max(0, Math.trunc(Number(value)) || 0) }));
            setId(newOrderId());
          }}
          min={0}
          max={PIECES_MAX}
          w={68}
        />
      ))}
      <Button type="submit" disabled={!canSend || !isLive} loading={busy}>
        {t('order.send', { count: payloads.length })}
      </Button>
    </form>
  );
}
