/** Load test page: setup and saved runs on the left, results or a comparison on the right. */
import { ActionIcon, Button, Checkbox, SegmentedControl, Skeleton } from '@mantine/core';
import { useEffect } from 'react';
import { IconTrash } from 'virtual:icons';
import { formatTimestamp } from '../../ui/format-clock.ts';
import { isOver, type LoadRunHead } from '#core/shared/load/load-run.ts';
import { basisOf } from '#core/shared/load/load-summary.ts';
import { formatMs } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { EmptyState, Page } from '../../ui/layout.tsx';
import { CompareView } from './CompareView.tsx';
import { RunOutcome } from './RunOutcome.tsx';
import { RunView } from './RunView.tsx';
import { SweepProgress } from './SweepFields.tsx';
import { PlanForm } from './PlanForm.tsx';
import { loadStore, openLoadPage, removeRun, showRun, toggleCompared, useLoad } from './load-store.ts';
import styles from './load.module.css';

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
        <div className="stack" tabIndex={0} role="group" aria-label={t('page.load')}>
          <SweepProgress />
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
  const isSweeping = useLoad(({ sweep }) => sweep !== null && sweep.phase !== 'over');
  const progress = useLoad((state) => state.progress);
  const selectedId = useLoad((state) => state.shown);
  const saved = useLoad((state) => (state.shown === null ? undefined : state.opened.get(state.shown)));
  const cluster = useCluster((snapshot) => snapshot.cluster);
  // Do not show a finished run if it targeted an earlier cluster.
  const isOfEarlierCluster = live !== null && isOver(live.state) && live.cluster !== null && live.cluster !== cluster;
  const displayedRun = saved ?? (isOfEarlierCluster ? null : live);
  if (comparing) return <CompareView />;
  if (selectedId !== null && saved === undefined) return <Skeleton height={240} />;
  if (displayedRun === null) return isSweeping ? null : <NoRun />;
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
      <ul className={styles['runs']} aria-label={t('load.runs')}>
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
    <li>
      <Checkbox
        aria-label={t('load.compare-run', { name: head.name })}
        checked={ticked}
        onChange={() => toggleCompared(head.run)}
      />
      <div className="choices">
        <button type="button" aria-pressed={shown} onClick={() => fireAndForget(showRun(head.run))}>
          <span>{head.name}</span>
          <RunOutcome head={head} />
          <span className="small dim">{formatTimestamp(head.startedAtMs)}</span>
          <span className="small num">p95 {formatMs(p95)}</span>
        </button>
      </div>
      <ActionIcon aria-label={t('load.remove', { name: head.name })} onClick={() => fireAndForget(removeRun(head))}>
        <IconTrash size={14} />
      </ActionIcon>
    </li>
  );
}
