/** Tasks page: the user's functions and their runs beside the built-in ones, and the task list with each task's history. */
import { Button, Group, SegmentedControl } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useCallback, useState } from 'react';
import type { RedriveResponse, TaskView } from '#protocol/tasks.ts';
import { hasEnded } from '#contract/function-schema.ts';
import { callPanel } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import {
  chosenOf,
  fileNameOf,
  functionStore,
  isPath,
  useFunctionFeed,
  useFunctions,
} from '../functions/function-store.ts';
import { NewFunction, UserFunction } from '../functions/FunctionPane.tsx';
import { RunView } from '../functions/RunView.tsx';
import { t } from '../messages/i18n.ts';
import { CalculatorBox } from '../parts/QuickActions.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { Table } from '../../shared/ui/Table.tsx';
import { Toggle } from '../../shared/ui/fields.tsx';
import { Dialog, Page, Section } from '../../shared/ui/layout.tsx';
import { OrderForm, Orders } from './Orders.tsx';
import { TaskAttempts, TaskFilters, TaskTable } from './TaskTable.tsx';
import { NO_FILTER, payloadText, POLL_MS, queryOf, taskCriteria, type Filter } from './task-view.ts';

export function TasksPage() {
  const [filter, setFilter] = useState(NO_FILTER);
  const [chosen, setChosen] = useState<string | null>(null);
  const [redriving, setRedriving] = useState<PendingRedrive | null>(null);
  useFunctionFeed();
  const choice = useFunctions(chosenOf);
  const run = useFunctions(({ runs }) => runs.find(({ path }) => path === choice));
  return (
    <Page title={t('page.tasks')} text={t('tasks.text')}>
      <Section title={t('function.title')} aside={<FunctionChoice choice={choice} />}>
        {choice === 'new' && <NewFunction />}
        {choice === 'calculator' && (
          <div className="pad">
            <CalculatorBox />
          </div>
        )}
        {choice === 'fruit' && (
          <FruitOrders onItem={setChosen} onTable={(batch) => setFilter({ ...NO_FILTER, batch })} />
        )}
        {isPath(choice) && <UserFunction key={choice} path={choice} isRunning={run !== undefined && !hasEnded(run)} />}
      </Section>
      {run && <RunView key={run.run} state={run} />}
      <div className="detailed">
        <TaskList
          filter={filter}
          onFilter={setFilter}
          chosen={chosen}
          onChoose={setChosen}
          onRedrive={() => fireAndForget(previewRedrive(filter).then((results) => setRedriving(results ?? null)))}
        />
        {chosen !== null && <TaskAttempts key={chosen} id={chosen} onClose={() => setChosen(null)} />}
      </div>
      {redriving && <RedriveDialog redriving={redriving} onClose={() => setRedriving(null)} />}
    </Page>
  );
}

function FunctionChoice({ choice }: { choice: string }) {
  const [functions, runs] = [useFunctions((state) => state.functions), useFunctions((state) => state.runs)];
  const paths = new Set([...functions, ...runs].map(({ path }) => path).concat(isPath(choice) ? choice : []));
  const data = [
    ...[...paths].map((path) => ({ value: path, label: fileNameOf(path) })),
    { value: 'new', label: t(paths.size === 0 ? 'function.new' : 'function.another') },
    { value: 'calculator', label: t('calculator.title') },
    { value: 'fruit', label: t('order.title') },
  ];
  return (
    <SegmentedControl
      aria-label={t('function.title')}
      data={data}
      value={choice}
      onChange={(value) => functionStore.setState({ chosen: value })}
    />
  );
}

function FruitOrders(handlers: { onItem: (task: string) => void; onTable: (batch: string) => void }) {
  const [order, setOrder] = useState<string | null>(null);
  return (
    <>
      <div className="pad">
        <OrderForm onOrdered={setOrder} />
      </div>
      <Orders chosen={order} onChoose={setOrder} {...handlers} />
    </>
  );
}

type ListProps = {
  filter: typeof NO_FILTER;
  onFilter: (filter: typeof NO_FILTER) => void;
  chosen: string | null;
  onChoose: (id: string) => void;
  onRedrive: () => void;
};

function TaskList({ filter, onFilter, chosen, onChoose, onRedrive }: ListProps) {
  const { results, error, live, setLive, older } = useTasks(filter);
  const { tasks = [], hasOlder = false } = results ?? {};
  const emptyText = results?.filter === NO_FILTER ? t('tasks.none') : t('tasks.no-match');
  return (
    <Section
      title={t('tasks.recent')}
      aside={
        <span className="row wide-gap">
          {hasOlder && <Button onClick={() => fireAndForget(older())}>{t('tasks.older')}</Button>}
          <Toggle label={t('tasks.live')} checked={live} onChange={setLive} />
          <span className="num dim">
            {results && t('field.counted', { what: t('page.tasks'), count: tasks.length })}
          </span>
        </span>
      }
    >
      <TaskFilters filter={filter} onChange={onFilter} onRedrive={onRedrive} />
      {error !== null && (
        <p className="pad dim" role="status">
          {describeFailure(error).what}
        </p>
      )}
      {results !== undefined && tasks.length === 0 && <p className="pad dim">{emptyText}</p>}
      <TaskTable tasks={tasks} chosen={chosen} onChoose={onChoose} />
    </Section>
  );
}

const FIRST_PAGE_SIZE = 200;
const OLDER_PAGE_SIZE = 1_000;
const DEBOUNCE_MS = 200;

/** `filter` is the filter that produced `tasks`. */
type TaskResults = { filter: Filter; tasks: TaskView[]; hasOlder: boolean };

/** Polls the newest tasks that match the filter, and loads older pages on request. */
function useTasks(typedFilter: Filter) {
  const [filter] = useDebouncedValue(typedFilter, DEBOUNCE_MS);
  /** The list while live updates are paused. Changing the filter resumes them. */
  const [paused, setPaused] = useState<TaskResults | null>(null);
  const live = paused?.filter !== filter;
  const search = useCallback(async (): Promise<TaskResults> => {
    const tasks = await getClient().call('tasks.search', queryOf(filter, null, FIRST_PAGE_SIZE));
    return { filter, tasks, hasOlder: tasks.length === FIRST_PAGE_SIZE };
  }, [filter]);
  const { value, error } = useFetched(live ? search : null, { pollMs: () => POLL_MS, keepsPrevious: true });
  const results = live ? value : paused;
  const pause = (): void => setPaused({ tasks: [], hasOlder: false, ...results, filter });
  /** Loads the next page of older tasks. Pauses live updates, since new tasks would leave a gap between pages. */
  const older = async (): Promise<void> => {
    const last = results?.tasks.at(-1);
    if (!last) return;
    pause();
    const page = await callPanel('tasks.search', queryOf(filter, last.id, OLDER_PAGE_SIZE));
    if (!page) return;
    setPaused((previous) =>
      previous?.filter === filter && previous.tasks.at(-1)?.id === last.id
        ? { filter, tasks: [...previous.tasks, ...page], hasOlder: page.length === OLDER_PAGE_SIZE }
        : previous,
    );
  };
  const setLive = (isLive: boolean): void => (isLive ? setPaused(null) : pause());
  return { results, error: live ? error : null, live, setLive, older };
}

type PendingRedrive = { which: ReturnType<typeof taskCriteria>; preview: RedriveResponse };

/**
 * Previews a redrive: fetches the failed tasks that match `filter` and would be requeued. On an error, shows a
 * notification and resolves to undefined.
 */
async function previewRedrive(filter: Filter): Promise<PendingRedrive | undefined> {
  const criteria = taskCriteria(filter);
  const preview = await callPanel('tasks.redrive', { filter: criteria, preview: true });
  return preview && { which: criteria, preview };
}

/** Dialog that lists a sample of the failed tasks and asks for confirmation before requeueing (redriving) them. */
function RedriveDialog({ redriving, onClose }: { redriving: PendingRedrive; onClose: () => void }) {
  const { which: criteria, preview } = redriving;
  const [busy, setBusy] = useState(false);
  const redrive = async (): Promise<void> => {
    setBusy(true);
    const done = await callPanel('tasks.redrive', { filter: criteria });
    setBusy(false);
    if (done) onClose();
  };
  return (
    <Dialog opened onClose={onClose} size="lg" title={t('redrive.title')}>
      <p>
        {preview.count === 0
          ? t('redrive.none')
          : t('redrive.count', { count: preview.count, remaining: preview.remaining })}
      </p>
      {preview.count > 0 && <Sample preview={preview} />}
      <Group justify="flex-end" mt="md">
        <Button onClick={onClose}>{t('action.cancel')}</Button>
        <Button variant="filled" disabled={preview.count === 0} loading={busy} onClick={() => fireAndForget(redrive())}>
          {t('redrive.confirm', { count: preview.count })}
        </Button>
      </Group>
    </Dialog>
  );
}

function Sample({ preview }: { preview: RedriveResponse }) {
  return (
    <Table
      label={t('redrive.sample')}
      scroll="short"
      isPlain
      rows={preview.sample}
      keyOf={({ id }) => id}
      columns={[
        { title: t('field.id'), mono: true, cell: ({ id }) => id.slice(0, 20) },
        { title: t('field.kind'), cell: ({ kind }) => kind },
        { title: t('field.payload'), mono: true, cell: ({ payload }) => payloadText(payload).slice(0, 40) },
        { title: t('field.cause'), wide: true, cell: ({ error }) => error ?? '–' },
      ]}
    />
  );
}
