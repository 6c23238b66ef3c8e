/** The tray's menu and tooltip, as a pure function of the cluster snapshot. */
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { quitLabels } from './quit-choice.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

/** What a click on a tray menu entry does; null for a disabled entry that only shows status. */
export type TrayAction = 'show' | 'heal' | 'quit-remove' | 'quit-keep' | 'quit' | null;
export type TrayEntry = { label: string; does: TrayAction } | 'separator';
export type TrayView = { tooltip: string; entries: TrayEntry[] };

const FAULTS_SHOWN = 5;

/** Builds the tray's content. `keepAs` is the name offered for keeping the data of an unnamed cluster. */
export function trayView(snapshot: ClusterSnapshot, keepAs: string, t: DesktopTranslate): TrayView {
  const state = stateText(snapshot, t);
  const { faults } = snapshot;
  const isActive = snapshot.phase === 'running' || snapshot.phase === 'starting';
  const faultCountLines = faults.length === 0 ? [] : [t('faults', { count: faults.length })];
  const info = (label: string): TrayEntry => ({ label, does: null });
  return {
    tooltip: ['Orrery', state, ...faultCountLines].join(' · '),
    entries: [
      info(state),
      { label: t('showWindow'), does: 'show' },
      'separator',
      ...(faults.length === 0
        ? []
        : [
            ...faultCountLines.map(info),
            ...faults.slice(0, FAULTS_SHOWN).map(({ fault, spec }) => info(`  ${spec.kind} ${fault}`)),
            { label: t('healAll'), does: 'heal' as const },
            'separator' as const,
          ]),
      ...(isActive ? quitEntries(snapshot, keepAs, t) : [{ label: t('quit'), does: 'quit' as const }]),
    ],
  };
}

function quitEntries({ project, name }: ClusterSnapshot, keepAs: string, t: DesktopTranslate): TrayEntry[] {
  // Offer a plain Quit for a project that was already running when Orrery opened it, because quitting leaves that
  // project running.
  if (project?.before === 'running') return [{ label: t('quit'), does: 'quit' }];
  const labels = quitLabels(project === null ? { keepAs: name ?? keepAs } : { project }, t);
  return [
    { label: labels.remove, does: 'quit-remove' },
    { label: labels.keep, does: 'quit-keep' },
  ];
}

function stateText({ phase, nodes, engineLost }: ClusterSnapshot, t: DesktopTranslate): string {
  if (phase === 'none' || phase === 'stopped') return t('noCluster');
  if (phase === 'stopping') return t('stopping');
  if (engineLost !== null) return t('engineLost');
  const ready = nodes.filter(({ state }) => state === 'ready' || state === 'standby').length;
  return t(phase, { ready, all: nodes.length });
}
