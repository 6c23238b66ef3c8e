/**
 * Resilience page of the open project: its findings first, then every check. A second tab tests failover, if the
 * project has a replicated store.
 */
import { Button, Menu, Progress, SegmentedControl } from '@mantine/core';
import { useFileDialog } from '@mantine/hooks';
import { useEffect, useMemo } from 'react';
import { isAuditScope } from '#core/compose/resilience/audit/summary.ts';
import { baselineText } from '#core/compose/resilience/baseline/baseline.ts';
import { mergeReports } from '#core/compose/resilience/result/comparison.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { unreachedIn } from '#core/compose/resilience/result/discovery-notes.ts';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { StopTest } from '../../shared/parts/RunningTest.tsx';
import { t } from '../messages/i18n.ts';
import { onSingleClick, fireAndForget } from '../../shared/event-handlers.ts';
import { saveFile } from '../../shared/save-file.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { allConnections, useSamplesTick } from '../../shared/stores/samples-store.ts';
import { EmptyState, Page } from '../../shared/ui/layout.tsx';
import { FailoverTab, useHasFailover } from '../failover/FailoverTab.tsx';
import { writesIn } from './audit-view.ts';
import { ChoiceOfChecks, useChoice, type Choice } from './Choice.tsx';
import { Findings } from './Findings.tsx';
import { LearnedRequests } from './LearnedRequests.tsx';
import { Matrix } from './Matrix.tsx';
import { Requests } from './Requests.tsx';
import { connectionsOf, isAboutRequests, thirdPartiesOf, translate } from './resilience-view.ts';
import {
  compareWith,
  followResilience,
  requestsText,
  setOptionsOpen,
  setTab,
  startResilience,
  useProjectState,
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
  const project = useCluster((snapshot) => snapshot.project?.name ?? '');
  const state = useProjectState();
  const { progress = null, report = null, failure = null } = state ?? {};
  const checked = progress?.report ? mergeReports(report, progress.report) : report;
  return (
    <>
      <Controls key={project} project={project} />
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
      {state !== null && <Findings state={state} />}
      {checked !== null && <Matrix report={checked} progress={progress} />}
      {progress === null && report === null && (
        <EmptyState title={t('resilience.none')} text={t('resilience.none-text', { project })} />
      )}
    </>
  );
}

/** Starts or stops a run. Its requests and its choice of checks are folded away. */
function Controls({ project }: { project: string }) {
  useSamplesTick();
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const { lastProgress, areOptionsOpen } = useResilience((resilience) => resilience);
  const { progress = null, report = null, failure = null, offer, run } = useProjectState() ?? {};
  const linkCount = progress === null ? (offer?.links.length ?? 0) : 0;
  const known = [...allConnections(), ...(report?.rows ?? []), ...(report?.untested ?? [])];
  const requests = useResilience(requestsText);
  const hasWrites = useMemo(() => writesIn(requests).length > 0, [requests]);
  const choice = useChoice(project, connectionsOf(known, nodes), thirdPartiesOf(known, nodes), hasWrites);
  // A run that is in progress or has failed has no final report, so its request checks and warnings come from its
  // latest progress update.
  const unfinished = progress ?? (failure === null ? null : lastProgress);
  // A stream may skip the last update of a failed run, whose notes say what was tried.
  const pending = progress === null ? (run?.report?.notes ?? unfinished?.warnings) : progress.warnings;
  const notes = (unfinished === null ? report?.notes : pending) ?? [];
  const warnings = notes.filter((note) => (unfinished === null ? isAboutRequests(note) : !isAuditScope(note)));
  const unreached = unfinished === null && report !== null ? unreachedIn(report).join(', ') : '';
  return (
    <>
      {progress === null ? <Toolbar choice={choice} report={report} /> : <Running progress={progress} />}
      <LearnedRequests isRunning={progress !== null} />
      <details open={areOptionsOpen} onToggle={({ currentTarget }) => setOptionsOpen(currentTarget.open)}>
        <summary>
          {t('resilience.options')}
          {linkCount > 0 && <span className="dim"> · {t('resilience.links-offered', { count: linkCount })}</span>}
        </summary>
        {areOptionsOpen && (
          <div className={`stack ${styles['options']}`}>
            <Requests checks={(unfinished ?? report)?.requests ?? []} notes={notes} isRunning={progress !== null} />
            {progress === null && <ChoiceOfChecks choice={choice} />}
          </div>
        )}
      </details>
      {unreached !== '' && (
        <p className={`dotted ${styles['warning']}`} data-tone="dim">
          {t('resilience.reach', { names: unreached })}
        </p>
      )}
      {warnings.map((warning) => (
        <p
          key={translate(warning)}
          className={`dotted ${styles['warning']}`}
          data-tone={isAboutRequests(warning) ? 'retry' : 'dim'}
        >
          {translate(warning)}.
        </p>
      ))}
    </>
  );
}

function Toolbar({ choice: { checks, count, isDefault, connections }, report }: ToolbarProps) {
  // Before any connection has been seen, a run can still start, and finds them.
  const isEmpty = checks.faults.length === 0 || (count === 0 && connections.length > 0);
  return (
    <div className="row">
      <Button variant="filled" disabled={isEmpty} onClick={onSingleClick(() => startResilience(checks))}>
        {t(isDefault ? 'resilience.start' : 'resilience.start-chosen')}
      </Button>
      {count > 0 && !isEmpty && <span className="dim">{t('resilience.connection-count', { count })}</span>}
      {report !== null && <BaselineMenu report={report} />}
    </div>
  );
}

type ToolbarProps = { choice: Choice; report: ResilienceReport | null };

function BaselineMenu({ report }: { report: ResilienceReport }) {
  // Checks that are missing from a baseline could later get worse unnoticed.
  const isComplete = outcomeOf(report, null) === 'done';
  const save = () => saveFile('resilience.json', new Blob([baselineText(report)], { type: 'application/json' }));
  const dialog = useFileDialog({
    accept: '.json,application/json',
    multiple: false,
    resetOnOpen: true,
    onChange: (files) => fireAndForget(withErrorNotice(() => compareWith(files?.[0] ?? null))),
  });
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button variant="subtle" className="push">
          {t('resilience.baseline')}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Item
          title={t(isComplete ? 'resilience.baseline-hint' : 'resilience.baseline-incomplete')}
          disabled={!isComplete}
          onClick={save}
        >
          {t('resilience.save-baseline')}
        </Menu.Item>
        <Menu.Item onClick={dialog.open}>{t('resilience.compare')}</Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}

/** Progress bar and Stop button. */
function Running({ progress: { step, report, leftMs } }: { progress: ResilienceProgress }) {
  // `progress.done` counts trials, and one trial can make several checks.
  const done = report === undefined ? 0 : checksOf(report).length;
  const { judged = 0, inconclusive = 0 } = report === undefined ? {} : coverageOf(report);
  const of = judged + inconclusive;
  return (
    <div className="row">
      <StopTest test="resilience" />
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
