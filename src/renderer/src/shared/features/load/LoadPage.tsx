/** Load test page: setup and saved runs on the left, results or a comparison on the right. */
import { ActionIcon, Button, Checkbox, SegmentedControl, Skeleton } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { IconTrash } from 'virtual:icons';
import { createRandom } from '#algorithms/seeded-random.ts';
import { formatTimestamp } from '../../ui/format-clock.ts';
import { compareRuns } from '#core/shared/load/compare-runs.ts';
import { quantileMs } from '#core/shared/load/latency-counts.ts';
import { isOver, type LoadRun, type LoadRunHead } from '#core/shared/load/load-run.ts';
import { basisOf, headline, measured } from '#core/shared/load/load-summary.ts';
import { quantileName } from '#core/shared/load/plan-text.ts';
import { fixed, formatMs } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { Outcome } from '../../ui/StateText.tsx';
import { Table } from '../../ui/Table.tsx';
import { EmptyState, Page, Section } from '../../ui/layout.tsx';
import { RunView } from './RunView.tsx';
import { PlanForm } from './PlanForm.tsx';
import { translateReport } from './export-run.ts';
import { loadStore, openLoadPage, openRun, removeRun, showRun, toggleCompared, useLoad } from './load-store.ts';

const PANELS = ['set-up', 'runs'] as const;

export function LoadPage() {
  const panel = useLoad((state) => state.panel);
  useEffect(openLoadPage, []);
  return (
    <Page title={t('page.load')} text={t('load.text')}>
      <div className="sided">
        <section className="section" aria-label={t(`load.${panel}`)}>
          <SegmentedControl
            m="sm"
            fullWidth
            aria-label={t('topology.view')}
            data={PANELS.map((value) => ({ value, label: t(`load.${value}`) }))}
            value={panel}
            onChange={(value) => loadStore.setState({ panel: value })}
          />
          {panel === 'set-up' ? (
            <PlanForm />
          ) : (
            <div className="pad scroll">
              <RunList />
            </div>
          )}
        </section>
        <div tabIndex={0} role="group" aria-label={t('page.load')}>
          <Main />
        </div>
      </div>
    </Page>
  );
}

/** Shows the first of these that exists: a comparison, the selected saved run, or the current run. */
function Main() {
  const comparing = useLoad((state) => state.comparing);
  const live = useLoad((state) => state.live);
  const progress = useLoad((state) => state.progress);
  const selectedId = useLoad((state) => state.shown);
  const saved = useLoad((state) => (state.shown === null ? undefined : state.opened.get(state.shown)));
  const cluster = useCluster((snapshot) => snapshot.cluster);
  // Do not show a finished run if it targeted an earlier cluster.
  const isOfEarlierCluster = live !== null && isOver(live.state) && live.cluster !== null && live.cluster !== cluster;
  const displayedRun = saved ?? (isOfEarlierCluster ? null : live);
  if (comparing) return <CompareView />;
  if (selectedId !== null && saved === undefined) return <Skeleton height={240} />;
  if (displayedRun === null) return <NoRun />;
  // Changing the key remounts the view, which discards the previous run's state.
  return <RunView key={displayedRun.run} run={displayedRun} progress={saved === undefined ? progress : null} />;
}

/** Empty state when no run is active or open; offers the latest saved run. */
function NoRun() {
  const runs = useLoad((state) => state.kept);
  if (runs === null) return <Skeleton height={240} />;
  const [newest] = runs;
  if (newest === undefined) return <EmptyState title={t('load.none')} text={t('load.none-text')} />;
  return (
    <EmptyState title={t('load.none-open')} text={t('load.none-text')}>
      <Button onClick={() => fireAndForget(showRun(newest.run))}>{t('load.open-newest', { name: newest.name })}</Button>
    </EmptyState>
  );
}

const COMPARED_QUANTILES = [0.5, 0.95, 0.99] as const;
const TONES = { better: 'ok', worse: 'error', same: 'dim', 'not-enough-data': 'retry' };
const TABLE_QUANTILES = [0.5, 0.9, 0.95, 0.99, 0.999] as const;

type Sides = { first: LoadRun[]; second: LoadRun[] };

/**
 * Splits the selected runs into two groups to compare. The first group has the runs that are named like the oldest run,
 * and the second has the rest. If all runs have the same name, splits them into an older and a newer half.
 */
function sidesOf(runs: readonly LoadRun[]): Sides {
  const inOrder = runs.toSorted((a, b) => a.startedAtMs - b.startedAtMs);
  const first = inOrder.filter(({ name }) => name === inOrder[0]?.name);
  if (first.length < inOrder.length) return { first, second: inOrder.filter((run) => !first.includes(run)) };
  const half = Math.floor(inOrder.length / 2);
  return { first: inOrder.slice(0, half), second: inOrder.slice(half) };
}

/** Loads the runs selected for comparison and splits them into two groups. Null until all of them have loaded. */
function useSides(): Sides | null {
  const ticked = useLoad((state) => state.ticked);
  const opened = useLoad((state) => state.opened);
  useEffect(() => {
    Promise.all([...ticked].map(openRun)).catch(reportError);
  }, [ticked]);
  return useMemo(() => {
    const runs = [...ticked].flatMap((run) => opened.get(run) ?? []);
    return runs.length === ticked.size ? sidesOf(runs) : null;
  }, [ticked, opened]);
}

/** Compares two groups of saved runs: the latency ratio, its confidence interval and significance. */
function CompareView() {
  const sides = useSides();
  const [quantile, setQuantile] = useState<number>(0.95);
  const result = useMemo(
    () => sides && compareRuns(sides.first, sides.second, { quantile, random: createRandom('compare').next }),
    [sides, quantile],
  );
  if (sides === null || result === null) return null;
  // `low` and `high` bound the ratio's confidence interval, and `p` is the p-value.
  const { ratio, low, high, p, first, second, units, excluded } = result;
  return (
    <div className="stack">
      <div className="row">
        <h2>{t('load.compare')}</h2>
        <span className="row push">
          <SegmentedControl
            aria-label={t('load.compare-at')}
            data={COMPARED_QUANTILES.map((q) => ({ value: q, label: quantileName(q) }))}
            value={quantile}
            onChange={setQuantile}
          />
          <Button onClick={() => loadStore.setState({ comparing: false })}>{t('load.back')}</Button>
        </span>
      </div>
      <div className="alert" data-tone={TONES[result.difference]} role="status">
        <strong>{t(`load.difference.${result.difference}`)}</strong>
        {ratio !== null && low !== null && high !== null && p !== null && (
          <span>
            {t('load.ratio', {
              ratio: fixed(ratio, 2),
              low: fixed(low, 2),
              high: fixed(high, 2),
              p: `${p < 0.001 ? '< ' : ''}${fixed(Math.max(p, 0.001), 3)}`,
            })}
          </span>
        )}
        <span>{t(`load.units.${units}`, { first, second })}</span>
        {excluded > 0 && <span>{t('load.excluded', { count: excluded })}</span>}
      </div>
      <div className="stack">
        <SideTable title={t('load.compare-first')} runs={sides.first} />
        <SideTable title={t('load.compare-second')} runs={sides.second} />
      </div>
    </div>
  );
}

function SideTable({ title, runs }: { title: string; runs: readonly LoadRun[] }) {
  const rows = runs.map((run) => ({ run, population: headline(measured(run.seconds, run.plan), run.plan) }));
  const formatQuantile = (ms: number | null): string => {
    if (ms === null) return '–';
    // A quantile is infinite if it falls among the failed requests.
    return Number.isFinite(ms) ? formatMs(ms) : translateReport('among-failed');
  };
  return (
    <Section title={title}>
      <Table
        isPlain
        label={title}
        rows={rows}
        keyOf={({ run }) => run.run}
        columns={[
          { title: t('field.name'), wide: true, cell: ({ run }) => run.name },
          ...TABLE_QUANTILES.map((q) => ({
            title: quantileName(q),
            num: true,
            cell: ({ population }: (typeof rows)[number]) => formatQuantile(quantileMs(population, q)),
          })),
          { title: translateReport('verdict'), cell: ({ run }) => <RunOutcome head={run} /> },
        ]}
      />
    </Section>
  );
}

/** Saved runs: open one, or select several to compare. */
function RunList() {
  const saved = useLoad((state) => state.kept);
  const ticked = useLoad((state) => state.ticked);
  if (saved === null) return <Skeleton height={120} aria-label={t('load.runs')} />;
  return (
    <div className="stack">
      <div className="row between">
        <span className="dim">{t('field.counted', { what: t('load.runs'), count: saved.length })}</span>
        <Button disabled={ticked.size < 2} onClick={() => loadStore.setState({ comparing: true })}>
          {t('load.compare')}
        </Button>
      </div>
      <p className="hint">{t('load.compare-text')}</p>
      <ul className="stack choices" aria-label={t('load.runs')}>
        {saved.map((head) => (
          <RunRow key={head.run} head={head} ticked={ticked.has(head.run)} />
        ))}
      </ul>
    </div>
  );
}

function RunRow({ head, ticked }: { head: LoadRunHead; ticked: boolean }) {
  const shown = useLoad((state) => state.shown === head.run);
  const { summary } = head;
  const p95 = summary?.[basisOf(head.plan)].p95Ms;
  return (
    <li data-shown={shown}>
      <button type="button" aria-pressed={shown} onClick={() => fireAndForget(showRun(head.run))}>
        <span>{head.name}</span>
        <RunOutcome head={head} />
        <span className="num dim">{formatTimestamp(head.startedAtMs)}</span>
        <span className="num">p95 {formatMs(p95)}</span>
      </button>
      <span className="row between">
        <Checkbox
          label={t('load.compare')}
          aria-label={t('load.compare-run', { name: head.name })}
          checked={ticked}
          onChange={() => toggleCompared(head.run)}
        />
        <ActionIcon
          aria-label={t('load.remove', { name: head.name })}
          onClick={() => fireAndForget(removeRun(head.run))}
        >
          <IconTrash size={14} />
        </ActionIcon>
      </span>
    </li>
  );
}

function RunOutcome({ head: { summary, state } }: { head: LoadRunHead }) {
  return (
    <Outcome status={summary?.verdict ?? 'fail'}>
      {summary === null ? t(`load.state.${state}`) : t(`load.brief.${summary.verdict}`)}
    </Outcome>
  );
}
