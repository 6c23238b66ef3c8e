/**
 * The inspector's fault tab: one-click actions, active faults, and forms for faults with custom values. The target is
 * either a set of nodes (`nodes`) or an edge (`from`, `to`).
 */
import { Button, Select, Slider } from '@mantine/core';
import { Fragment, useState, type ReactNode } from 'react';
import { effectsOfLink, SHARE_EFFECTS, SHARE_KINDS, type LinkValues } from '#protocol/message-effects.ts';
import { capabilitiesOf } from '#core/shared/state/node-role.ts';
import { briefMs, briefPercent } from '#core/shared/format.ts';
import { degradeLink, slowDisks } from '../../fault-actions.ts';
import { t } from '../../messages/i18n.ts';
import { ActiveFaults } from '../../parts/ActiveFaults.tsx';
import { faultsAffecting } from '../../parts/fault-marks.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { useIsLive } from '../../player/playback.ts';
import { menuActionsFor, type ActionTarget } from '../../registry/menu-actions.ts';
import { draftFault, useFaultDraft } from '../../stores/fault-draft-store.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import styles from './inspector.module.css';
import { CheckboxField } from '../../ui/fields.tsx';

const SECONDS = [10, 30, 60, 120, 300, 600, 3_600];
const DELAYS_MS = [0, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];
const NO_PORTS: readonly number[] = [];
const ALL_PORTS = 0;
const RATIOS = [0, 0.01, 0.05, 0.1, 0.2, 0.3, 0.5, 0.7, 0.9, 1];

/** `ports` are the server ports in use on an edge of a Compose project. */
export function FaultsTab({ target, ports = NO_PORTS }: { target: ActionTarget; ports?: readonly number[] }) {
  const allNodes = useCluster((snapshot) => snapshot.nodes);
  const faults = useCluster((snapshot) => snapshot.faults);
  const selected = 'nodes' in target ? allNodes.filter(({ node }) => target.nodes.includes(node)) : [];
  const running = selected.filter(({ engineState }) => engineState === 'running');
  const names = running.map(({ node }) => node);
  const disks = running.filter(({ role }) => capabilitiesOf(role).hasDisk).map(({ node }) => node);
  return (
    <>
      <ActionList target={target} />
      <ActiveFaults faults={faultsAffecting(faults, allNodes, target)} />
      {'nodes' in target && running.length > 0 && <LinkFault from={names} to="all" ports={NO_PORTS} />}
      {'from' in target && <LinkFault from={[target.from]} to={[target.to]} ports={ports} />}
      {disks.length > 0 && <DiskFault nodes={disks} />}
    </>
  );
}

/** Whether fault controls are disabled, because the container runtime is unreachable or a recording is playing. */
function useIsLocked(): boolean {
  const isLost = useCluster((snapshot) => snapshot.engineLost !== null);
  return !useIsLive() || isLost;
}

/**
 * Lists the actions available for the target. The duration selector is shown above the temporary faults (the `disturb`
 * group), because it applies only to them.
 */
function ActionList({ target }: { target: ActionTarget }) {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const isLocked = useIsLocked();
  const actions = menuActionsFor(target, nodes).filter(({ group }) => group !== 'inspect');
  const role = 'nodes' in target ? nodes.find(({ node }) => target.nodes.includes(node))?.role : 'edge';
  return (
    <fieldset className="choices" disabled={isLocked} aria-label={t('field.actions')}>
      {actions.map((action, at) => {
        const label =
          action.count > 1 ? t('action.on-several', { action: action.label, count: action.count }) : action.label;
        const isFirstDisturbance = action.group === 'disturb' && actions[at - 1]?.group !== 'disturb';
        return (
          <Fragment key={action.id}>
            {isFirstDisturbance && <Duration />}
            <button
              type="button"
              data-group={action.group}
              data-tour={`${action.id} ${role}`}
              aria-label={label}
              title={action.hint}
              onClick={() => fireAndForget(action.perform())}
            >
              <strong className="row">
                <action.icon size={16} /> {label}
              </strong>
              <span className="small dim full">{action.hint}</span>
            </button>
          </Fragment>
        );
      })}
    </fieldset>
  );
}

function Duration() {
  const { forMs } = useFaultDraft();
  return (
    <div className="row between">
      <span>{t('break.for')}</span>
      <Select
        aria-label={t('break.for')}
        w={92}
        value={forMs / 1_000}
        onChange={(value) => draftFault({ forMs: Number(value) * 1_000 })}
        data={SECONDS.map((value) => ({ value, label: value < 60 ? `${value} s` : `${value / 60} min` }))}
      />
    </div>
  );
}

function LinkFault({ from, to, ports }: { from: string[]; to: string[] | 'all'; ports: readonly number[] }) {
  const [chosenPort, setPort] = useState(ALL_PORTS);
  const port = ports.includes(chosenPort) ? chosenPort : ALL_PORTS;
  const scope = port === ALL_PORTS ? {} : { port };
  const isProject = useCluster((snapshot) => snapshot.nodes.some(({ role }) => role === 'service'));
  const { link, bothWays } = useFaultDraft();
  const { delayMs = 0, jitterMs = 0 } = link;
  const set = (change: LinkValues) => draftFault({ link: { ...link, ...change } });
  return (
    <FaultFieldset title={t('break.link')}>
      <PresetSlider
        label={t('break.delay')}
        steps={DELAYS_MS}
        value={delayMs}
        write={briefMs}
        set={(ms) => set({ delayMs: ms, jitterMs: Math.min(jitterMs, ms) })}
      />
      <PresetSlider
        label={t('break.jitter')}
        steps={DELAYS_MS.filter((ms) => ms <= delayMs)}
        value={jitterMs}
        write={(ms) => `± ${briefMs(ms)}`}
        set={(ms) => set({ jitterMs: ms })}
      />
      {SHARE_KINDS.filter((kind) => SHARE_EFFECTS[kind][isProject ? 'onPackets' : 'onMessages']).map((kind) => (
        <PresetSlider
          key={kind}
          label={t(`break.${kind}`)}
          steps={RATIOS}
          value={link[`${kind}Share`] ?? 0}
          write={briefPercent}
          set={(share) => set({ [`${kind}Share`]: share })}
        />
      ))}
      {ports.length > 1 && <PortSelect ports={ports} value={port} set={setPort} />}
      <div className="row between">
        <CheckboxField
          size="xs"
          label={t('break.bidirectional')}
          checked={bothWays}
          onChange={(checked) => draftFault({ bothWays: checked })}
        />
        <Button
          disabled={effectsOfLink(link).length === 0}
          onClick={() => fireAndForget(degradeLink(from, to, { ...link, ...scope }, bothWays))}
        >
          {t('break.apply-link')}
        </Button>
      </div>
    </FaultFieldset>
  );
}

function PortSelect({ ports, value, set }: { ports: readonly number[]; value: number; set(port: number): void }) {
  const labelOf = (port: number) => (port === ALL_PORTS ? t('break.all-ports') : `${port}`);
  return (
    <div className="row between">
      <span>{t('break.port')}</span>
      <Select
        aria-label={t('break.port')}
        w={92}
        value={value}
        onChange={(port) => set(Number(port))}
        data={[ALL_PORTS, ...ports].map((port) => ({ value: port, label: labelOf(port) }))}
      />
    </div>
  );
}

function DiskFault({ nodes }: { nodes: string[] }) {
  const { diskMs } = useFaultDraft();
  return (
    <FaultFieldset title={t('break.disk-title')}>
      <PresetSlider
        label={t('break.disk')}
        steps={DELAYS_MS}
        value={diskMs}
        write={briefMs}
        set={(ms) => draftFault({ diskMs: ms })}
      />
      <div className="row between">
        <span />
        <Button disabled={diskMs === 0} onClick={() => fireAndForget(slowDisks(nodes, diskMs))}>
          {t('break.apply-disk')}
        </Button>
      </div>
    </FaultFieldset>
  );
}

function FaultFieldset({ title, children }: { title: string; children: ReactNode }) {
  const isLocked = useIsLocked();
  return (
    <fieldset disabled={isLocked} aria-label={title}>
      <h3>{title}</h3>
      {children}
    </fieldset>
  );
}

type PresetSliderProps = {
  label: string;
  steps: readonly number[];
  value: number;
  write(value: number): string;
  set(value: number): void;
};

/** Slider over a list of preset values. */
function PresetSlider({ label, steps, value, write, set }: PresetSliderProps) {
  const at = Math.max(
    0,
    steps.findLastIndex((step) => step <= value),
  );
  return (
    <div className={styles['step']}>
      <span>{label}</span>
      <Slider
        min={0}
        max={Math.max(1, steps.length - 1)}
        step={1}
        value={at}
        disabled={steps.length < 2}
        label={null}
        thumbLabel={label}
        thumbProps={{ 'aria-valuetext': write(steps[at] ?? 0) }}
        onChange={(index) => set(steps[index] ?? 0)}
      />
      <span className="num">{write(steps[at] ?? 0)}</span>
    </div>
  );
}
