/** The comparison of saved load runs. */
import { Button, SegmentedControl, Skeleton } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { createRandom } from '#algorithms/seeded-random.ts';
import { BLOCK_SECONDS, compareRuns, UNITS_MIN, type Comparison } from '#core/shared/load/compare-runs.ts';
import { quantileMs } from '#core/shared/load/latency-counts.ts';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { headline, measured } from '#core/shared/load/load-summary.ts';
import { quantileName } from '#core/shared/load/plan-text.ts';
import { fixed } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { Table } from '../../ui/Table.tsx';
import { Section } from '../../ui/layout.tsx';
import { RunOutcome } from './RunOutcome.tsx';
import { ScalingView } from './ScalingView.tsx';
import { quantileText } from './tables.tsx';
import { translateReport } from './export-run.ts';
import { loadStore, openRun, useLoad } from './load-store.ts';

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

/** Loads the runs selected for comparison. Null until all of them have loaded. */
function useTickedRuns(): LoadRun[] | null {
  const ticked = useLoad((state) => state.ticked);
  const opened = useLoad((state) => state.opened);
  useEffect(() => {
    Promise.all([...ticked].map(openRun)).catch(reportError);
  }, [ticked]);
  return useMemo(() => {
    const runs = [...ticked].flatMap((run) => opened.get(run) ?? []);
    return runs.length === ticked.size ? runs : null;
  }, [ticked, opened]);
}

/** Plots the selected runs by name. Two groups also get a verdict, unless they are the steps of a sweep. */
export function CompareView() {
  const runs = useTickedRuns();
  if (runs === null) return <Skeleton height={240} />;
  const step = runs.every((run) => run.step?.id === runs[0]?.step?.id) ? runs[0]?.step : undefined;
  const names = new Set(runs.map(({ name }) => name)).size;
  return (
    <div className="stack">
      <div className="row between">
        <h2>{step === undefined ? t('load.compare') : t('sweep.title', { name: step.sweep.name })}</h2>
        <Button onClick={() => loadStore.setState({ comparing: false })}>{t('load.back')}</Button>
      </div>
      {step === undefined && names <= 2 && <TwoGroups runs={runs} />}
      {(step !== undefined || names > 1) && <ScalingView runs={runs} />}
    </div>
  );
}

/** Compares two groups of saved runs: the latency ratio, its confidence interval and significance. */
function TwoGroups({ runs }: { runs: readonly LoadRun[] }) {
  const sides = useMemo(() => sidesOf(runs), [runs]);
  const [quantile, setQuantile] = useState<number>(0.95);
  const result = useMemo(
    () => compareRuns(sides.first, sides.second, { quantile, random: createRandom('compare').next }),
    [sides, quantile],
  );
  return (
    <>
      <div className="alert row between" data-tone={result.isUnlike ? 'retry' : TONES[result.difference]}>
        <div role="status">
          <strong>{t(`load.difference.${result.difference}`)}</strong>
          {explain(result).map((sentence) => (
            <p key={sentence}>{sentence}</p>
          ))}
        </div>
        <SegmentedControl
          aria-label={t('load.compare-at')}
          data={COMPARED_QUANTILES.map((q) => ({ value: q, label: quantileName(q) }))}
          value={quantile}
          onChange={setQuantile}
        />
      </div>
      <SideTable title={t('load.compare-first')} runs={sides.first} />
      <SideTable title={t('load.compare-second')} runs={sides.second} />
    </>
  );
}

const pText = (p: number): string => (p < 0.001 ? `p < ${fixed(0.001, 3)}` : `p = ${fixed(p, 3)}`);

/** The sentences under a comparison's headline: its evidence, and what it is based on. */
function explain(comparison: Comparison): string[] {
  const { difference, ratio, low, high, p, period, isAmongFailed, first, second, units, excluded } = comparison;
  const quantile = quantileName(comparison.quantile);
  const sentences: string[] = [];
  if (ratio !== null && low !== null && high !== null && p !== null) {
    const interval = { low: fixed(low, 2), high: fixed(high, 2), p: pText(p) };
    sentences.push(
      t(period === null ? 'load.ratio' : 'load.ratio-alone', { quantile, ratio: fixed(ratio, 2), ...interval }),
    );
  }
  for (const side of ['first', 'second'] as const)
    if (isAmongFailed[side]) sentences.push(t(`load.among-failed.${side}`, { quantile }));
  if (period !== null) sentences.push(t('load.period', { from: period.fromS, to: period.toS, p: pText(period.p) }));
  if (comparison.isUnlike) sentences.unshift(t('load.unlike'));
  if (comparison.isWithinLag) sentences.push(t('load.within-lag'));
  if (excluded > 0) sentences.push(t('load.excluded', { count: excluded }));
  const isTooShort = difference === 'not-enough-data' && Math.min(first, second) < UNITS_MIN;
  const basis = isTooShort
    ? t('load.too-short', { seconds: UNITS_MIN * BLOCK_SECONDS })
    : t(`load.units.${units}`, { first, second });
  return [...sentences, basis];
}

function SideTable({ title, runs }: { title: string; runs: readonly LoadRun[] }) {
  const rows = runs.map((run) => ({ run, population: headline(measured(run.seconds, run.plan), run.plan) }));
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
            cell: ({ population }: (typeof rows)[number]) => quantileText(quantileMs(population, q)),
          })),
          { title: translateReport('verdict'), cell: ({ run }) => <RunOutcome head={run} /> },
        ]}
      />
    </Section>
  );
}
