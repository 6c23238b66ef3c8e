/** A run's progress, its latest results, and its failures with their tracebacks. */
import { Button, Progress } from '@mantine/core';
import { useDidUpdate } from '@mantine/hooks';
import { useCallback, useState } from 'react';
import { ReportedError } from '#protocol/errors.ts';
import { hasEnded, type RunRequest, type RunResult, type RunState } from '#contract/function-schema.ts';
import { headlineOf, shownInput } from '#core/cluster/functions/traceback.ts';
import { formatCount, formatElapsed } from '#core/shared/format.ts';
import { callPanel, withErrorNotice } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { saveFile } from '../../shared/save-file.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { t } from '../messages/i18n.ts';
import { fileNameOf } from './function-store.ts';
import { Traceback } from './FunctionPane.tsx';
import styles from './functions.module.css';

const ROWS_SHOWN = 100;
const POLL_MS = 500;

export function RunView({ state }: { state: RunState }) {
  const { total, done, failed, kept, error } = state;
  const share = (count: number): number => (100 * count) / Math.max(1, total);
  return (
    <Section title={t('run.title')} aside={<RunButtons state={state} />}>
      <div className="stack pad">
        <Progress.Root>
          <Progress.Section value={share(done + kept)} color="var(--ok)" aria-label={t('run.progress')} />
          <Progress.Section value={share(failed)} color="var(--error)" aria-label={t('run.failures')} />
        </Progress.Root>
        <p role="status">{describeRun(state)}</p>
        {error !== null && (
          <Traceback text={describeFailure(new ReportedError(error.code, error.error, error.details)).what} />
        )}
      </div>
      {failed > 0 && <Failures state={state} />}
      {done + failed + kept > 0 && <LatestResults state={state} />}
    </Section>
  );
}

function describeRun(state: RunState): string {
  const { phase, step, total, done, failed, kept, leftMs, tookMs, moved, changed, skippedRows } = state;
  const parts = [
    t(`run.${phase}`, {
      finished: formatCount(done + failed + kept),
      total: formatCount(total),
      took: formatElapsed(tookMs),
    }),
    phase === 'preparing' && step,
    failed > 0 && t('orders.failed', { count: failed }),
    kept > 0 && t('run.kept', { count: kept }),
    leftMs !== null && t('run.left', { time: formatElapsed(leftMs) }),
    ...Object.entries(moved).map(([worker, count]) => t('run.moved', { count, worker })),
    changed.length > 0 && t('run.changed', { files: changed.slice(0, 3).join(', ') }),
    skippedRows > 0 && t('run.skipped', { count: skippedRows }),
    state.hasDiscardedFiles && t('run.discarded'),
  ];
  return parts.filter(Boolean).join(' · ');
}

function RunButtons({ state }: { state: RunState }) {
  const { run, phase, failed, path } = state;
  const [isBusy, setBusy] = useState(false);
  const button = (label: string, act: () => Promise<unknown>) => {
    const onClick = (): void => {
      setBusy(true);
      fireAndForget(act().finally(() => setBusy(false)));
    };
    return (
      <Button key={label} disabled={isBusy || (hasEnded(state) && state.isAttached)} onClick={onClick}>
        {label}
      </Button>
    );
  };
  const repeat = (keep: RunRequest['keep']) => () => callPanel('runs.repeat', { run, keep });
  if (!hasEnded(state)) return button(t('run.stop'), () => callPanel('runs.stop', { run }));
  return (
    <span className="row">
      {failed > 0 && button(t('run.retry-failed'), repeat('successes'))}
      {phase === 'done' ? button(t('run.again'), repeat('none')) : button(t('run.continue'), repeat('current'))}
      {phase === 'done' && button(t('run.save'), () => withErrorNotice(() => saveResults(run, path)))}
    </span>
  );
}

async function saveResults(run: string, path: string): Promise<void> {
  const parts: Blob[] = [];
  for (let page = await getClient().call('runs.lines', { run, after: 0 }); page !== null;) {
    parts.push(new Blob([page.text]));
    page = await getClient().call('runs.lines', { run, after: page.after });
  }
  saveFile(`${fileNameOf(path).replace(/[.:].*/, '')}-results.jsonl`, new Blob(parts));
}

function useResults(state: RunState, which: 'failed' | 'latest'): RunResult[] {
  const { run, phase } = state;
  const read = useCallback(() => getClient().call('runs.results', { run, which, limit: ROWS_SHOWN }), [run, which]);
  const { value = [], refresh } = useFetched(read, { pollMs: () => (hasEnded(state) ? null : POLL_MS) });
  useDidUpdate(refresh, [phase]);
  return value;
}

const inputText = ({ input }: RunResult) => <span className={styles['input']}>{shownInput(input)}</span>;

function Failures({ state }: { state: RunState }) {
  const failures = useResults(state, 'failed');
  const [position, setPosition] = useState<number | null>(null);
  const open = failures.find((failure) => failure.position === position) ?? failures[0];
  return (
    <div className={styles['failures']}>
      <Table
        label={t('run.failures')}
        scroll="short"
        rows={failures}
        keyOf={(row) => row.position}
        isChosen={(row) => row === open}
        columns={[
          {
            title: t('run.failed-input', { shown: failures.length, count: state.failed }),
            mono: true,
            cell: (row) => (
              <RowButton aria-pressed={row === open} onClick={() => setPosition(row.position)}>
                {inputText(row)}
              </RowButton>
            ),
          },
          { title: t('field.cause'), wide: true, cell: ({ value }) => headlineOf(value).slice(0, 200) },
        ]}
      />
      {open && <Traceback text={open.value} />}
    </div>
  );
}

function LatestResults({ state }: { state: RunState }) {
  return (
    <Table
      label={t('run.results')}
      scroll="short"
      isPlain
      rows={useResults(state, 'latest')}
      keyOf={({ position }) => position}
      columns={[
        { title: '#', num: true, className: 'dim', cell: ({ position }) => position },
        { title: t('run.input'), mono: true, cell: inputText },
        {
          title: t('field.result'),
          mono: true,
          wide: true,
          cell: ({ isOk, value }) => (isOk ? value : headlineOf(value)).slice(0, 300),
        },
      ]}
    />
  );
}
