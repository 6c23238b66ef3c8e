/** Actions on the cluster as a whole, and on the window. */
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { callPanel, selectRole, spawnNodes, startCluster, startDemoLoad } from '../actions.ts';
import { healFaults } from '../fault-actions.ts';
import type { MessageKey } from '../messages/i18n.ts';
import { playBundled } from '../player/playback.ts';
import { startRecording } from '../player/recorder.ts';
import { openKeysDialog, openProjectDialog, openStopDialog, toggleEvents } from '../stores/navigation-store.ts';
import { clusterStore } from '../stores/cluster-store.ts';
import { clearSelection, selectionStore, selectRequest } from '../stores/selection-store.ts';
import { settingsStore, THEMES } from '../stores/settings-store.ts';
import { showStep } from '../stores/tour-store.ts';

type ActionSpec = { id: string; label: MessageKey; appliesTo(snapshot: ClusterSnapshot): boolean; perform(): unknown };
export type AppAction = ActionSpec & { group: 'cluster' | 'view' };

const isRunning = ({ phase }: ClusterSnapshot): boolean => phase === 'running' || phase === 'starting';
const isStopped = (snapshot: ClusterSnapshot): boolean => !isRunning(snapshot);
/** True if Orrery's own cluster is running, rather than a Compose project. */
const isOrreryCluster = (snapshot: ClusterSnapshot): boolean => isRunning(snapshot) && snapshot.project === null;
const hasNodes = (engineState: 'running' | 'paused') => (snapshot: ClusterSnapshot) =>
  isRunning(snapshot) && snapshot.nodes.some((node) => node.engineState === engineState);
/** URL of the user guide, which src/guide-plugin.ts builds from `docs`. */
export const GUIDE = 'guide/index.html';
const always = (): boolean => true;

const pause = (paused: boolean) => () => callPanel('cluster.pause', { paused });
const selectNewestRequest = (): void => {
  const [newest] = clusterStore.getState().snapshot.requests;
  if (newest) selectRequest(newest.id);
};

const CLUSTER: readonly ActionSpec[] = [
  { id: 'start', label: 'action.start', appliesTo: isStopped, perform: () => startCluster({}) },
  { id: 'spawn-worker', label: 'spawn.worker', appliesTo: isOrreryCluster, perform: () => spawnNodes('worker', 1) },
  {
    id: 'spawn-datanode',
    label: 'spawn.datanode',
    appliesTo: isOrreryCluster,
    perform: () => spawnNodes('datanode', 1),
  },
  {
    id: 'open-project',
    label: 'projects.open-title',
    appliesTo: ({ project }) => project === null,
    perform: () => openProjectDialog(),
  },
  {
    id: 'heal-all',
    label: 'faults.heal-all',
    appliesTo: ({ faults }) => faults.length > 0,
    perform: () => healFaults('all'),
  },
  { id: 'load', label: 'action.some-load', appliesTo: isOrreryCluster, perform: startDemoLoad },
  { id: 'pause-all', label: 'action.pause-all', appliesTo: hasNodes('running'), perform: pause(true) },
  { id: 'resume-all', label: 'action.resume-all', appliesTo: hasNodes('paused'), perform: pause(false) },
  { id: 'stop', label: 'action.stop-cluster', appliesTo: isRunning, perform: openStopDialog },
];

const VIEW: readonly ActionSpec[] = [
  ...(['all', 'worker', 'datanode'] as const).map((role): ActionSpec => ({
    id: `select-${role}`,
    label: `action.select-all.${role}`,
    appliesTo: role === 'all' ? isRunning : isOrreryCluster,
    perform: () => selectRole(role),
  })),
  {
    id: 'clear',
    label: 'action.clear-selection',
    appliesTo: () => selectionStore.getState().nodes.length > 0,
    perform: clearSelection,
  },
  {
    id: 'newest',
    label: 'action.newest-request',
    appliesTo: ({ requests }) => requests.length > 0,
    perform: selectNewestRequest,
  },
  { id: 'events', label: 'action.events', appliesTo: always, perform: () => toggleEvents() },
  { id: 'guide', label: 'courses.guide', appliesTo: always, perform: () => window.open(GUIDE, '_blank', 'noreferrer') },
  { id: 'keys', label: 'keys.title', appliesTo: always, perform: openKeysDialog },
  { id: 'tour', label: 'tour.replay', appliesTo: isOrreryCluster, perform: () => showStep('spawn') },
  { id: 'recording', label: 'playback.first', appliesTo: always, perform: playBundled },
  { id: 'record', label: 'recorder.start', appliesTo: isRunning, perform: startRecording },
  ...THEMES.map((theme): ActionSpec => ({
    id: `theme-${theme}`,
    label: `action.theme.${theme}`,
    appliesTo: always,
    perform: () => settingsStore.setState({ theme }),
  })),
];

export const APP_ACTIONS: readonly AppAction[] = [
  ...CLUSTER.map((row) => ({ ...row, group: 'cluster' as const })),
  ...VIEW.map((row) => ({ ...row, group: 'view' as const })),
];
