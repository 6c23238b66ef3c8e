/** The saved runs of all projects: one of them in full, or how it differs from another or from a baseline. */
import { Button, Checkbox, Skeleton } from '@mantine/core';
import { useFileDialog } from '@mantine/hooks';
import { useEffect, useState } from 'react';
import type { SavedRun } from '#contract/resilience-schema.ts';
import { baselineText, checkBaselineSize, readBaseline } from '#core/compose/resilience/baseline/baseline.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { headlineText } from '#core/compose/resilience/result/coverage.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { callPanel, withErrorNotice } from '../../../shared/actions.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { formatTimestamp } from '../../../shared/ui/format-clock.ts';
import { EmptyState } from '../../../shared/ui/layout.tsx';
import { RowButton, Table } from '../../../shared/ui/Table.tsx';
import { t } from '../../messages/i18n.ts';
import { Results } from '../Results.tsx';
import { useResilience } from '../resilience-store.ts';
import { translate } from '../resilience-view.ts';
import styles from '../resilience.module.css';
import { Comparison, type Reference } from './Comparison.tsx';

function useSavedRuns(): SavedRun[] | null {
  const newestMs = useResilience(({ state }) => state?.report?.startedAtMs);
  const [listed, setListed] = useState<{ newestMs: number | undefined; runs: SavedRun[] } | null>(null);
  useEffect(
    () => fireAndForget(callPanel('resilience.list', undefined).then((runs = []) => setListed({ newestMs, runs }))),
    [newestMs],
  );
  return listed?.runs ?? null;
}

function useReport(run: SavedRun | undefined): ResilienceReport | null {
  const startedAtMs = run?.startedAtMs;
  const [reports, setReports] = useState<Record<number, ResilienceReport | null>>({});
  useEffect(() => {
    if (startedAtMs === undefined) return;
    const keep = (report: ResilienceReport | null = null) => setReports((all) => ({ ...all, [startedAtMs]: report }));
    fireAndForget(callPanel('resilience.read', { startedAtMs }).then(keep));
  }, [startedAtMs]);
  return startedAtMs === undefined ? null : (reports[startedAtMs] ?? null);
}

export function RunsTab() {
  const runs = useSavedRuns();
  // One run is shown. Of two, the newer is shown and compared with the older.
  const [selected, select] = useState<readonly number[]>([]);
  const [file, setFile] = useState<Reference | null>(null);
  const [shown = runs?.[0], older] = runs?.filter(({ startedAtMs }) => selected.includes(startedAtMs)) ?? [];
  const [report, before] = [useReport(shown), useReport(older)];
  if (runs === null) return <Skeleton height={120} />;
  if (shown === undefined)
    return <EmptyState title={t('resilience.runs.none')} text={t('resilience.runs.none-text')} />;
  const reference = before === null ? file : referenceOf(before);
  const checked = [shown.startedAtMs, ...(older ? [older.startedAtMs] : [])];
  return (
    <>
      <div className={`section ${styles['runs']}`}>
        <RunList runs={runs} checked={checked} onSelect={select} />
      </div>
      <div className="row between">
        <span className="dim">{older === undefined && t('resilience.runs.text')}</span>
        <BaselineButton onOpen={(opened) => (setFile(opened), select([shown.startedAtMs]))} />
      </div>
      {report && reference && <Comparison {...reference} report={report} />}
      {report && (
        <Results key={report.startedAtMs} state={{ project: report.project, report, progress: null, failure: null }} />
      )}
    </>
  );
}

const referenceOf = (report: ResilienceReport): Reference => ({
  name: t('resilience.runs.name', { time: formatTimestamp(report.startedAtMs) }),
  baseline: readBaseline(new TextEncoder().encode(baselineText(report)), report.project),
  isRun: true,
});

type ListProps = { runs: readonly SavedRun[]; checked: readonly number[]; onSelect(starts: number[]): void };

function RunList({ runs, checked, onSelect }: ListProps) {
  const project = runs.find(({ startedAtMs }) => startedAtMs === checked[0])?.project;
  const toggle = (start: number): void =>
    onSelect(checked.includes(start) ? checked.filter((other) => other !== start) : [...checked.slice(0, 1), start]);
  return (
    <Table
      label={t('load.runs')}
      scroll="short"
      rows={runs}
      keyOf={({ startedAtMs }) => startedAtMs}
      isChosen={({ startedAtMs }) => startedAtMs === checked[0]}
      columns={[
        {
          title: t('load.compare'),
          cell: (run) => (
            <Checkbox
              aria-label={t('load.compare-run', { name: formatTimestamp(run.startedAtMs) })}
              checked={checked.includes(run.startedAtMs)}
              disabled={run.project !== project}
              onChange={() => toggle(run.startedAtMs)}
            />
          ),
        },
        {
          title: t('resilience.runs.started'),
          cell: ({ startedAtMs }) => (
            <RowButton onClick={() => onSelect([startedAtMs])}>{formatTimestamp(startedAtMs)}</RowButton>
          ),
        },
        { title: t('resilience.runs.project'), mono: true, cell: (run) => run.project },
        {
          title: t('resilience.outcome'),
          wide: true,
          cell: ({ end, headline }) => headlineText(end, headline, translate),
        },
        { title: t('resilience.runs.took'), num: true, cell: ({ tookMs }) => formatElapsed(tookMs) },
      ]}
    />
  );
}

function BaselineButton({ onOpen }: { onOpen(reference: Reference): void }) {
  const open = async (file: File): Promise<void> => {
    checkBaselineSize(file.size, file.name);
    onOpen({ name: file.name, baseline: readBaseline(new Uint8Array(await file.arrayBuffer()), file.name) });
  };
  const dialog = useFileDialog({
    accept: '.json,application/json',
    multiple: false,
    resetOnOpen: true,
    onChange: (files) => [...(files ?? [])].forEach((file) => fireAndForget(withErrorNotice(() => open(file)))),
  });
  return (
    <Button variant="subtle" onClick={dialog.open}>
      {t('resilience.compare')}
    </Button>
  );
}
