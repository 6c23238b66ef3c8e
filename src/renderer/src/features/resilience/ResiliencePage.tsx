/**
 * Resilience page of the open project: starts a test, shows its progress and then its report. A second tab tests
 * failover, if the project has a replicated store.
 */
import { Button, FileButton, Progress, SegmentedControl } from '@mantine/core';
import { useEffect } from 'react';
import { baselineText } from '#core/resilience/report/baseline.ts';
import { outcomeOf } from '#core/resilience/report/outcome.ts';
import type { ResilienceProgress } from '#core/resilience/planning/progress.ts';
import type { ResilienceReport } from '#core/resilience/report/report.ts';
import { formatElapsed } from '#core/format.ts';
import { withErrorNotice } from '../../actions.ts';
import { t } from '../../messages/i18n.ts';
import { onSingleClick, fireAndForget } from '../../event-handlers.ts';
import { saveFile } from '../../save-file.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { allEdges, useSamplesTick } from '../../stores/samples-store.ts';
import { EmptyState, Page } from '../../ui/layout.tsx';
import { FailoverTab, useHasFailover } from '../failover/FailoverTab.tsx';
import { ConnectionTable } from './ConnectionTable.tsx';
import { Findings } from './Findings.tsx';
import { Requests } from './Requests.tsx';
import { connectionsOf, isAboutRequests, reportMinutes, shownRows, translate } from './resilience-view.ts';
import {
  compareWith,
  followResilience,
  setTab,
  startResilience,
  stopResilience,
  useResilience,
} from './resilience-store.ts';
import styles from './resilience.module.css';

export function ResiliencePage() {
  const hasFailover = useHasFailover();
  const tab = useResilience((resilience) => resilience.tab);
  const tabs = (
    <SegmentedControl
      className="push"
      aria-label={t('resilience.tabs')}
      value={tab}
      onChange={setTab}
      data={[
        { value: 'connections', label: t('resilience.tab-connections') },
        { value: 'failover', label: t('resilience.tab-failover') },
      ]}
    />
  );
  return (
    <Page title={t('page.resilience')} text={t('resilience.text')} aside={hasFailover && tabs}>
      {hasFailover && tab === 'failover' ? <FailoverTab /> : <ConnectionsTab />}
    </Page>
  );
}

function ConnectionsTab() {
  useEffect(followResilience, []);
  useSamplesTick();
  const project = useCluster((snapshot) => snapshot.project?.name ?? '');
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const state = useResilience((resilience) => (resilience.state?.project === project ? resilience.state : null));
  const lastProgress = useResilience((resilience) => resilience.lastProgress);
  const { progress = null, report = null, failure = null } = state ?? {};
  const isRunning = progress !== null;
  // During a run, the table shows the partial report that comes with each progress update.
  const tableReport = progress === null ? report : (progress.report ?? null);
  const rows = shownRows(tableReport, connectionsOf(allEdges(), nodes));
  // A run that is in progress or has failed has no final report, so its request checks and warnings come from its
  // latest progress update.
  const failedProgress = failure === null ? null : lastProgress;
  const unfinishedRun = progress ?? failedProgress;
  const notes = (unfinishedRun === null ? report?.notes : unfinishedRun.warnings) ?? [];
  const generalNotes = notes.filter((note) => !isAboutRequests(note));
  return (
    <>
      {progress === null ? (
        <Toolbar connections={[...new Set(rows.map(({ edge }) => edge))]} report={report} />
      ) : (
        <Running progress={progress} />
      )}
      {failure !== null && (
        <div className="alert" role="alert">
          {failure.code === 'no-traffic' ? (
            t('resilience.no-traffic', { project })
          ) : (
            <>
              <strong>{failure.error}</strong> {failure.todo}
            </>
          )}
        </div>
      )}
      <Requests
        checks={(unfinishedRun ?? report)?.requests ?? []}
        warnings={notes.filter(isAboutRequests)}
        isRunning={isRunning}
      />
      {rows.length > 0 && <ConnectionTable rows={rows} progress={progress} />}
      {isRunning &&
        generalNotes.map((note) => (
          <p key={translate(note)} className={`dim ${styles['warning']}`}>
            {translate(note)}.
          </p>
        ))}
      {!isRunning && report !== null && <Findings report={report} />}
      {!isRunning && report === null && (
        <EmptyState title={t('resilience.none')} text={t('resilience.none-text', { project })} />
      )}
    </>
  );
}

function Toolbar({ connections, report }: { connections: readonly string[]; report: ResilienceReport | null }) {
  const { faults, skipped } = useResilience((resilience) => resilience);
  const count = connections.filter((edge) => !skipped.has(edge)).length;
  // Also true if no connection has been observed yet, so that the user can still start a run.
  const areAllChosen = count === connections.length;
  const areAllUnchecked = count === 0 && connections.length > 0;
  return (
    <div className="row">
      <Button
        variant="filled"
        disabled={faults.length === 0 || areAllUnchecked}
        onClick={onSingleClick(() => startResilience(connections))}
      >
        {t(areAllChosen ? 'resilience.start' : 'resilience.start-chosen')}
      </Button>
      {count > 0 && (
        <span className="dim">{t('resilience.takes', { minutes: reportMinutes(count, faults), count })}</span>
      )}
      {report !== null && (
        <div className="row push">
          <BaselineButtons report={report} />
        </div>
      )}
    </div>
  );
}

function BaselineButtons({ report }: { report: ResilienceReport }) {
  // Checks that are missing from a baseline could later get worse unnoticed.
  const isComplete = outcomeOf(report, null) === 'done';
  const save = () => saveFile('resilience.json', new Blob([baselineText(report)], { type: 'application/json' }));
  return (
    <>
      <Button
        variant="subtle"
        title={t(isComplete ? 'resilience.baseline-hint' : 'resilience.baseline-incomplete')}
        disabled={!isComplete}
        onClick={save}
      >
        {t('resilience.save-baseline')}
      </Button>
      <FileButton
        accept=".json,application/json"
        onChange={(file) => fireAndForget(withErrorNotice(() => compareWith(file)))}
      >
        {(props) => (
          <Button {...props} variant="subtle">
            {t('resilience.compare')}
          </Button>
        )}
      </FileButton>
    </>
  );
}

/** Progress bar and Stop button. */
function Running({ progress: { step, report, leftMs } }: { progress: ResilienceProgress }) {
  // Count the table's cells. `progress.done` counts trials, and one trial can fill several cells.
  const done = report?.rows.flatMap(({ cells }) => cells).length ?? 0;
  const of = report === undefined ? 0 : report.rows.length * report.faults.length;
  return (
    <div className="row">
      <Button variant="default" onClick={onSingleClick(stopResilience)}>
        {t('action.stop')}
      </Button>
      <Progress
        className={styles['progress'] ?? ''}
        aria-label={t('page.resilience')}
        value={of === 0 ? 0 : (100 * done) / of}
      />
      <span role="status">
        {step === 'trying' ? t('resilience.checks-done', { done, of }) : t(`resilience.${step}`)}
      </span>
      {of > 0 && <span className="dim">{t('resilience.left', { time: formatElapsed(leftMs) })}</span>}
    </div>
  );
}
