/** Topology page: the running system as a graph or as tables, with quick actions. */
import { Progress, SegmentedControl } from '@mantine/core';
import { use, useState } from 'react';
import { formatElapsed } from '#core/shared/format.ts';
import { describeReported } from '../../messages/describe-error.ts';
import { t } from '../../messages/i18n.ts';
import { Slots } from '../../parts/slots.ts';
import { useNowMs } from '../../stores/clock-store.ts';
import { useCluster, useProgress } from '../../stores/cluster-store.ts';
import { EmptyState, Section } from '../../ui/layout.tsx';
import { EdgeTable } from './EdgeTable.tsx';
import { NodeTable } from './NodeTable.tsx';
import { Graph } from './Graph.tsx';
import { RepairLink, useRepairStatus } from './RepairLink.tsx';
import styles from './topology.module.css';

const VIEWS = ['graph', 'table'] as const;

export function TopologyPage() {
  const { ClusterBar, ProjectBar, ProjectGone } = use(Slots);
  const lostReason = useCluster((snapshot) => snapshot.engineLost);
  const empty = useCluster((snapshot) => snapshot.nodes.length === 0);
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const isGone = useCluster(({ project, phase, nodes }) => project !== null && phase === 'running' && !nodes.length);
  const [view, setView] = useState<(typeof VIEWS)[number]>('graph');
  return (
    <div className={styles['page']}>
      <h1 className="visually-hidden">{t('page.topology')}</h1>
      <div className={styles['bar']}>
        {isProject ? <ProjectBar /> : <ClusterBar />}
        <SegmentedControl
          aria-label={t('topology.view')}
          ml="auto"
          value={view}
          onChange={setView}
          data={VIEWS.map((value) => ({ value, label: t(`topology.as-${value}`) }))}
        />
      </div>
      {lostReason !== null && (
        <div className="banner" data-tone="error" role="alert">
          <strong>{t('engine.lost')}</strong> <span>{t('engine.lost-why', { reason: lostReason })}</span>
        </div>
      )}
      {isProject && <StartFailureBanner />}
      <div className={styles['view']}>
        {view === 'table' && <Tables />}
        {view === 'graph' && (isGone ? <ProjectGone /> : empty ? <Waiting /> : <Graph stale={lostReason !== null} />)}
      </div>
    </div>
  );
}

/** Banner with the reason why a project only partly started. */
function StartFailureBanner() {
  const failure = useCluster((snapshot) => snapshot.startFailure);
  if (failure === null) return null;
  return (
    <div className="banner" data-tone="error" role="alert">
      <span>
        {describeReported({ ...failure, error: failure.reason }).what} {t('projects.fix')}
      </span>
    </div>
  );
}

/** Startup progress, shown until the first node exists. */
function Waiting() {
  const progress = useProgress();
  const sinceMs = useCluster((snapshot) => snapshot.startingSinceMs);
  const nowMs = useNowMs();
  const percent = progress?.total ? (100 * progress.done) / progress.total : null;
  return (
    <EmptyState title={t('waiting.title')} text={t(progress ? `progress.${progress.step}` : 'waiting.text')}>
      <div className={styles['waiting']}>
        <Progress value={percent ?? 100} animated={percent === null} aria-label={t('progress.label')} />
        <span className="num dim">{formatElapsed(nowMs - (sinceMs ?? nowMs))}</span>
      </div>
    </EmptyState>
  );
}

function Tables() {
  const repair = useRepairStatus();
  return (
    <div className="page">
      <Section title={t('topology.nodes')} aside={repair && <RepairLink status={repair} />} fill>
        <NodeTable />
      </Section>
      <Section title={t('topology.edges')} fill>
        <EdgeTable />
      </Section>
    </div>
  );
}
