/** Top bar: cluster and engine status, active faults, the running test, start and stop, and the command palette button. */
import { Button, Kbd, Popover } from '@mantine/core';
import { IconBolt, IconChevronDown, IconPlayerPlay, IconPlayerStop, IconSearch } from 'virtual:icons';
import { hasFinished, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { closeProject, startCluster } from '../../shared/actions.ts';
import { healFaults } from '../../shared/fault-actions.ts';
import { t } from '../../shared/messages/i18n.ts';
import { usePage } from '../pages.ts';
import { ActiveFaults } from '../../shared/parts/ActiveFaults.tsx';
import { displayStateOf, isNodeDown, isNodeUp } from '../../shared/parts/display-state.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useIsLive } from '../../shared/player/playback.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useConnection } from '../../shared/stores/connection-store.ts';
import { openPage, openProjectDialog, openStopDialog, showTab } from '../../shared/stores/navigation-store.ts';
import { useHasCluster, useCluster, useProgress } from '../../shared/stores/cluster-store.ts';
import { palette } from '../../shared/stores/palette-store.ts';
import { selectNodes } from '../../shared/stores/selection-store.ts';
import { toneOf } from '../../shared/ui/StateText.tsx';
import { DemoTraffic } from './DemoTraffic.tsx';
import { RunningTest, useRunningTest } from '../../shared/parts/RunningTest.tsx';
import { UndoButton } from './UndoButton.tsx';
import styles from './frame.module.css';

const onMac = /mac/i.test(navigator.platform);

export function TopBar() {
  const { connected } = useConnection();
  return (
    <header className={styles['bar']} aria-label={t('bar.label')}>
      <Phase />
      <Engine />
      <span className="push" />
      <Progress />
      <FaultBar />
      <RunningTest />
      <DemoTraffic />
      <OpenProjectButton />
      <RunControl disabled={!connected} />
      <UndoButton />
      <Button variant="subtle" color="gray" px={6} aria-label={t('palette.open')} onClick={palette.open}>
        <span className={styles['find']}>
          <IconSearch size={14} />
          <span className={styles['wide']}>{t('palette.open')}</span>
          <Kbd size="xs" className={styles['wide']}>
            {t(onMac ? 'palette.keys-mac' : 'palette.keys')}
          </Kbd>
        </span>
      </Button>
    </header>
  );
}

function Phase() {
  const { phase, name, nodes, engineLost, startingSinceMs, readyTookMs } = useCluster((snapshot) => snapshot);
  const ready = nodes.filter(isNodeUp).length;
  const readySinceMs = startingSinceMs === null || readyTookMs === null ? null : startingSinceMs + readyTookMs;
  const down = nodes.filter(isNodeDown);
  const isActive = phase === 'running' || phase === 'starting';
  // Show the state as starting during engine detection and the image build, although the cluster does not exist yet.
  const isPreparing = useProgress() !== null && (phase === 'none' || phase === 'stopped');
  // The project is finished if all its nodes ran to completion, as a migration job does.
  const isFinished = phase === 'running' && nodes.length > 0 && nodes.every(hasFinished);
  const clusterPhase = isFinished ? 'finished' : phase;
  const displayPhase = isPreparing ? 'starting' : clusterPhase;
  const clusterTone = down.length > 0 ? 'retry' : toneOf(displayPhase);
  return (
    <>
      <span
        className="dotted"
        data-tone={engineLost !== null ? 'error' : clusterTone}
        data-testid="cluster-phase"
        role="status"
      >
        {name !== null && isActive && <strong className={styles['name']} title={name}>{`${name} `}</strong>}
        {t(`phase.${displayPhase}`)}
      </span>
      {phase === 'running' && readySinceMs !== null && <RunningFor sinceMs={readySinceMs} />}
      {isActive && (
        <span className={`num dim ${down.length > 0 ? styles['wide'] : ''}`} data-testid="cluster-ready-count">
          {t('bar.ready', { ready, all: nodes.filter((node) => !hasFinished(node)).length })}
        </span>
      )}
      {down.length > 0 && <DownNodes nodes={down} />}
    </>
  );
}

function RunningFor({ sinceMs }: { sinceMs: number }) {
  const minutes = Math.floor((useNowMs(10_000) - sinceMs) / 60_000);
  if (minutes < 1) return null;
  const text = minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  return <span className={`dim ${styles['spare']}`}>{t('age.since', { age: text })}</span>;
}

/**
 * Button that shows which nodes are down. A click selects them in the inspector, which shows the cause and a Respawn
 * button.
 */
function DownNodes({ nodes }: { nodes: readonly NodeSnapshot[] }) {
  const [only] = nodes.length === 1 ? nodes : [];
  const show = (): void => {
    openPage('topology');
    selectNodes(nodes.map(({ node }) => node));
    showTab('overview');
  };
  return (
    <Button className="outcome" data-tone="retry" onClick={show} data-testid="nodes-down">
      {only ? `${only.node} ${t(`state.${displayStateOf(only)}`)}` : t('bar.down', { count: nodes.length })}
    </Button>
  );
}

/** Shows the name of the container runtime. Its address and version are on the settings page. */
function Engine() {
  const engine = useCluster((snapshot) => snapshot.engine);
  const hasCluster = useHasCluster();
  const lost = useCluster((snapshot) => snapshot.engineLost);
  if (!engine || !hasCluster) return null;
  return (
    <span className={styles['engine']} title={engine.title}>
      {lost !== null && t('engine.lost')}
      {lost === null && (engine.name === 'process' ? t('engine.process') : engine.title.replace(/ [\d(].*$/, ''))}
    </span>
  );
}

function Progress() {
  const progress = useProgress();
  const phase = useCluster((snapshot) => snapshot.phase);
  const sinceMs = useCluster((snapshot) => snapshot.startingSinceMs);
  const nowMs = useNowMs();
  if (!progress && phase !== 'starting') return null;
  const age = sinceMs !== null && phase === 'starting' ? formatElapsed(nowMs - sinceMs) : '';
  const step = progress && (progress.text ?? t(`progress.${progress.step}`));
  const percentText = progress?.total ? `${Math.round((100 * progress.done) / progress.total)} %` : '';
  return (
    <span className={`dim num ${styles['progress']}`} role="status" aria-label={t('progress.label')}>
      {[step, percentText, age].filter(Boolean).join(' · ')}
    </span>
  );
}

/** Offered while the built-in cluster is undisturbed. Faults and tests need its room; the palette always has it. */
function OpenProjectButton() {
  const isCalm = useCluster(({ phase, project, faults }) => phase === 'running' && project === null && !faults.length);
  const isTesting = useRunningTest() !== undefined;
  if (!useIsLive() || !isCalm || isTesting) return null;
  return <Button onClick={() => openProjectDialog()}>{t('bar.open-project')}</Button>;
}

/** The button that cancels opening a project, stops the running system, or starts a cluster. */
function RunControl({ disabled }: { disabled: boolean }) {
  const phase = useCluster((snapshot) => snapshot.phase);
  const page = usePage();
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const isOpening = useProgress()?.step === 'opening';
  const running = phase === 'running' || phase === 'starting';
  // Hide this control during playback, because the playback bar has its own close button.
  if (!useIsLive()) return null;
  if (isOpening)
    return (
      <Button
        disabled={disabled || phase === 'stopping'}
        leftSection={<IconPlayerStop size={14} />}
        onClick={() => fireAndForget(closeProject('as-before'))}
      >
        {t('projects.cancel')}
      </Button>
    );
  if (running)
    return (
      <Button disabled={disabled} leftSection={<IconPlayerStop size={14} />} onClick={() => openStopDialog()}>
        {t(isProject ? 'projects.close' : 'action.stop')}
      </Button>
    );
  // Show the start button only on the settings page. While there is no cluster, the other pages have their own start
  // button.
  if (page !== 'settings') return null;
  return (
    <Button
      variant="filled"
      disabled={disabled || phase === 'stopping'}
      leftSection={<IconPlayerPlay size={14} />}
      onClick={() => fireAndForget(startCluster({}))}
    >
      {t('action.start')}
    </Button>
  );
}

/**
 * Shows the number of active faults and the time until the next one expires, with a dropdown that lists them and a
 * "Heal all" button.
 */
function FaultBar() {
  const faults = useCluster((snapshot) => snapshot.faults);
  const nowMs = useNowMs();
  if (faults.length === 0) return null;
  const nextMs = Math.min(...faults.map(({ endsAtMs }) => endsAtMs ?? Number.POSITIVE_INFINITY));
  const timeLeft = Number.isFinite(nextMs) ? formatElapsed(nextMs - nowMs) : '';
  return (
    <div className="row" role="group" aria-label={t('faults.title')} data-testid="fault-bar">
      <Popover width={420} position="bottom-end" trapFocus returnFocus>
        <Popover.Target>
          <Button
            variant="subtle"
            className="outcome"
            data-tone="retry"
            leftSection={<IconBolt size={14} />}
            rightSection={<IconChevronDown size={14} />}
          >
            <span className="num">{t('faults.count', { count: faults.length, left: timeLeft })}</span>
          </Button>
        </Popover.Target>
        <Popover.Dropdown aria-label={t('faults.title')}>
          <ActiveFaults faults={faults} />
        </Popover.Dropdown>
      </Popover>
      <Button variant="filled" data-tour="heal-all" onClick={() => fireAndForget(healFaults('all'))}>
        {t('faults.heal-all')}
      </Button>
    </div>
  );
}
