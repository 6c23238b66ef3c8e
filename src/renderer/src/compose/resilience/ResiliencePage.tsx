/**
 * Resilience page: the steps to a test of the open project, and its results. Further tabs list the saved runs, and test
 * failover if the project has a replicated store.
 */
import { Button, SegmentedControl } from '@mantine/core';
import { useEffect } from 'react';
import { IconChevronDown, IconChevronUp } from 'virtual:icons';
import { unreachedIn } from '#core/compose/resilience/result/discovery-notes.ts';
import { t } from '../messages/i18n.ts';
import { useCluster, useLoaded } from '../../shared/stores/cluster-store.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { EmptyState, Page } from '../../shared/ui/layout.tsx';
import { FailoverTab, useHasFailover } from '../failover/FailoverTab.tsx';
import { ClusterStopWarning, OpenProject } from '../project/OpenProject.tsx';
import { followWrites, isSwitching, useCopy } from './copy/copy-store.ts';
import { CopyOutcome, CopyProgress } from './copy/CopyStatus.tsx';
import { followLearning } from './learning-store.ts';
import { Preflight } from './Preflight.tsx';
import { followResilience, setSetupOpen, setTab, useProjectState, useResilience } from './resilience-store.ts';
import { isAboutRequests, translate } from './resilience-view.ts';
import { splitFindings } from './results-view.ts';
import { Results } from './Results.tsx';
import { Running } from './Running.tsx';
import { describeReported } from '../../shared/messages/describe-error.ts';
import { RunsTab } from './runs/RunsTab.tsx';
import { LoginRequest } from './setup/LearnedRequests.tsx';
import { SETUP_ID } from './setup/retest-setup.ts';
import { Setup } from './setup/Setup.tsx';
import styles from './resilience.module.css';

const TABS = { test: TestTab, runs: RunsTab, failover: FailoverTab };

export function ResiliencePage() {
  useEffect(followResilience, []);
  useEffect(followLearning, []);
  useEffect(followWrites, []);
  const hasFailover = useHasFailover();
  const tab = useResilience((state) => (state.tab === 'failover' && !hasFailover ? 'test' : state.tab));
  const Tab = TABS[tab];
  const tabs = (
    <SegmentedControl
      className="push"
      aria-label={t('resilience.tabs')}
      value={tab}
      onChange={setTab}
      data={[
        { value: 'test', label: t('resilience.tab-test') },
        { value: 'runs', label: t('load.runs') },
        ...(hasFailover ? [{ value: 'failover' as const, label: t('resilience.tab-failover') }] : []),
      ]}
    />
  );
  return (
    <Page title={t('page.resilience')} text={t('resilience.text')} aside={tabs}>
      <Tab />
    </Page>
  );
}

function TestTab() {
  const project = useCluster(({ phase, project: open }) => (phase === 'stopped' ? undefined : open?.name));
  const [isLoaded, isBusy] = [useLoaded(), useCopy(isSwitching)];
  if (isBusy) return <CopyProgress />;
  return (
    <>
      <CopyOutcome />
      {project !== undefined && <ProjectTest project={project} />}
      {project === undefined && isLoaded && (
        <EmptyState title={t('resilience.no-project')} text={t('resilience.no-project-text')}>
          <div className={`stack ${styles['open']}`}>
            <ClusterStopWarning />
            <OpenProject onOpened={() => openPage('resilience')} />
          </div>
        </EmptyState>
      )}
    </>
  );
}

function ProjectTest({ project }: { project: string }) {
  const isSetupOpen = useResilience((resilience) => resilience.isSetupOpen);
  const { checks, warnings, unreached } = useRequestResults();
  const state = useProjectState();
  const folder = useCluster((snapshot) => snapshot.project?.folder);
  const { progress = null, report = null, failure = null } = state ?? {};
  return (
    <>
      {progress !== null && <Running progress={progress} />}
      {progress === null && report !== null && (
        <div className="row" id={SETUP_ID}>
          <Button
            aria-expanded={isSetupOpen}
            rightSection={isSetupOpen ? <IconChevronUp size={14} /> : <IconChevronDown size={14} />}
            onClick={() => setSetupOpen(!isSetupOpen)}
          >
            {t('resilience.new')}
          </Button>
          {folder && state !== null && splitFindings(state).current.length > 0 && (
            <span className="dim">{t('resilience.edit-here', { folder })}</span>
          )}
        </div>
      )}
      <LoginRequest />
      {failure !== null && (
        <div className="alert" role="alert">
          {failure.code === 'no-traffic' ? (
            t('resilience.no-traffic', { project })
          ) : (
            <>
              <strong>{describeReported(failure).what}</strong> {describeReported(failure).todo}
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
      {state !== null && <Results state={state} isLive />}
      {checks.length > 0 && (
        <div className="section">
          <Preflight checks={checks} />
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
    warnings: notes.filter((note) => unfinished !== null || isAboutRequests(note)),
    unreached: unfinished === null && report !== null ? unreachedIn(report).join(', ') : '',
  };
}
