/**
 * Resilience page of the open project: the steps to a test, its findings, and every check. A second tab tests failover, if the
 * project has a replicated store.
 */
import { Button, Menu, Progress, SegmentedControl } from '@mantine/core';
import { useFileDialog } from '@mantine/hooks';
import { useEffect } from 'react';
import { IconChevronDown, IconChevronUp } from 'virtual:icons';
import { isAuditScope } from '#core/compose/resilience/audit/summary.ts';
import { baselineText } from '#core/compose/resilience/baseline/baseline.ts';
import { mergeReports } from '#core/compose/resilience/result/comparison.ts';
import { connectionKey, edgeText } from '#core/compose/resilience/edge.ts';
import { unreachedIn } from '#core/compose/resilience/result/discovery-notes.ts';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { StopTest } from '../../shared/parts/RunningTest.tsx';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { saveFile } from '../../shared/save-file.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { Page } from '../../shared/ui/layout.tsx';
import { FailoverTab, useHasFailover } from '../failover/FailoverTab.tsx';
import { Findings } from './findings/Findings.tsx';
import { followLearning } from './learning-store.ts';
import { Matrix } from './Matrix.tsx';
import { Preflight } from './Preflight.tsx';
import {
  compareWith,
  followResilience,
  setSetupOpen,
  setTab,
  useProjectState,
  useResilience,
} from './resilience-store.ts';
import { isAboutRequests, translate } from './resilience-view.ts';
import { LoginRequest } from './setup/LearnedRequests.tsx';
import { Setup } from './setup/Setup.tsx';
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
  useEffect(followLearning, []);
  const project = useCluster((snapshot) => snapshot.project?.name ?? '');
  const isSetupOpen = useResilience((resilience) => resilience.isSetupOpen);
  const { checks, notes, warnings, unreached } = useRequestResults();
  const state = useProjectState();
  const { progress = null, report = null, failure = null } = state ?? {};
  const checked = progress?.report ? mergeReports(report, progress.report) : report;
  return (
    <>
      {progress !== null && <Running progress={progress} />}
      {progress?.waits?.map(({ overdue, waitsFor }) => (
        <p key={translate(overdue ?? waitsFor)} className="dotted" data-tone="dim" role="status">
          {overdue !== null && `${translate(overdue)}; `}
          {translate(waitsFor)}
        </p>
      ))}
      {progress === null && report !== null && (
        <div className="row">
          <Button
            aria-expanded={isSetupOpen}
            rightSection={isSetupOpen ? <IconChevronUp size={14} /> : <IconChevronDown size={14} />}
            onClick={() => setSetupOpen(!isSetupOpen)}
          >
            {t('resilience.new')}
          </Button>
          <BaselineMenu report={report} />
        </div>
      )}
      <LoginRequest />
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
      {progress === null && (report === null || isSetupOpen) && <Setup key={project} />}
      {unreached !== '' && <p className="dotted">{t('resilience.reach', { names: unreached })}</p>}
      {warnings.map((warning) => (
        <p key={translate(warning)} className="dotted" data-tone={isAboutRequests(warning) ? 'retry' : 'dim'}>
          {translate(warning)}.
        </p>
      ))}
      {progress?.suspicions?.map(({ fault, said, ...edge }) => (
        <p key={connectionKey(edge) + fault + translate(said)} className="alert" data-tone="retry" role="status">
          <strong>{t('resilience.suspected')}</strong> {translate(said)}.{' '}
          <span className="dim">
            {edgeText(edge)}, {t(`resilience.fault.${fault}`).toLowerCase()}
          </span>
        </p>
      ))}
      {state !== null && <Findings state={state} />}
      {checked !== null && <Matrix report={checked} progress={progress} />}
      {checks.length > 0 && (
        <div className="section">
          <Preflight checks={checks} notes={notes} />
        </div>
      )}
    </>
  );
}

/** The requests of the last run, and the warnings about them. */
function useRequestResults() {
  const lastProgress = useResilience((resilience) => resilience.lastProgress);
  const { progress = null, report = null, failure = null, run } = useProjectState() ?? {};
  // A run that is in progress or has failed has no final report, so its request checks and warnings come from its
  // latest progress update.
  const unfinished = progress ?? (failure === null ? null : lastProgress);
  // A stream may skip the last update of a failed run, whose notes say what was tried.
  const pending = progress === null ? (run?.report?.notes ?? unfinished?.warnings) : progress.warnings;
  const notes = (unfinished === null ? report?.notes : pending) ?? [];
  return {
    checks: (unfinished ?? report)?.requests ?? [],
    notes,
    warnings: notes.filter((note) => (unfinished === null ? isAboutRequests(note) : !isAuditScope(note))),
    unreached: unfinished === null && report !== null ? unreachedIn(report).join(', ') : '',
  };
}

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
function Running({ progress: { step, done, of, leftMs } }: { progress: ResilienceProgress }) {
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
