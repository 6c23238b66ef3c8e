/**
 * Heartbeats page: each node's heartbeats and suspicion level (φ), the verdicts, and the failure detector's parameters.
 * A node is suspected when φ reaches `thresholdRoute`, and probed to confirm its death at `thresholdDead`.
 */
import { SegmentedControl } from '@mantine/core';
import { useMemo, useState } from 'react';
import { isProbeDueFirst } from '#containers/cluster/algorithms/phi-accrual.ts';
import { detectorBody } from '#protocol/control.ts';
import { EXTERNAL_INTERVALS_MS } from '#protocol/external.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { monitorOf, type Monitor } from '#core/shared/state/node-names.ts';
import { fixed, formatElapsed, formatMs } from '#core/shared/format.ts';
import { callPanel } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip } from '../../shared/parts/NodeChip.tsx';
import { NodeIcon } from '../../shared/parts/NodeIcon.tsx';
import { ParametersForm } from '../parts/ParametersForm.tsx';
import { displayStateOf } from '../../shared/parts/display-state.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useEvents, useMembers } from '../../shared/stores/cluster-store.ts';
import { beatsOf, detectorOf, lastBeatMsOf, suspicionOf, useSamplesTick } from '../../shared/stores/samples-store.ts';
import { selectNodes, useSelection } from '../../shared/stores/selection-store.ts';
import { Canvas } from '../../shared/ui/Canvas.tsx';
import { Outcome, StateText } from '../../shared/ui/StateText.tsx';
import { RowButton, Table, type Column } from '../../shared/ui/Table.tsx';
import { prepareCanvas, type Colours } from '../../shared/ui/canvas.ts';
import { Page, Section } from '../../shared/ui/layout.tsx';
import { NodeSuspicion } from './NodeSuspicion.tsx';
import { PhiGauge } from './PhiGauge.tsx';
import { beatTicks } from './beat-scale.ts';
import { isOverdue, latestCountdown, missedBy } from './countdown.ts';
import styles from './heartbeats.module.css';
import { verdictsIn, type MonitorVerdict } from './verdicts.ts';

/** Returns the node that most recently became suspect or dead and has heartbeat data. The page shows it by default. */
function newestFailure(members: readonly NodeSnapshot[]): NodeSnapshot | undefined {
  const failing = members.filter(({ node, state }) => (state === 'suspect' || state === 'dead') && lastBeatMsOf(node));
  return failing.toSorted((a, b) => b.sinceMs - a.sinceMs)[0];
}

export function HeartbeatsPage() {
  const members = useMembers().filter((node) => monitorOf(node.role) !== null);
  const selected = useSelection().nodes;
  const inspected = members.filter((node) => selected.includes(node.node));
  // Remember the selection, so that the charts stay on the node when the inspector is closed.
  const [lastSelected, setLastSelected] = useState<string>();
  if (inspected[0] !== undefined && inspected[0].node !== lastSelected) setLastSelected(inspected[0].node);
  const chartedNode =
    inspected[0] ?? members.find(({ node }) => node === lastSelected) ?? newestFailure(members) ?? members[0];
  // The detector form applies to the selected nodes, or to the charted node if none is selected. Students' external
  // programs are left out.
  const focusedNodes = inspected.length === 0 && chartedNode ? [chartedNode] : inspected;
  const monitored = focusedNodes.filter(({ external }) => external === undefined);
  return (
    <Page title={t('page.heartbeats')} text={t('heartbeats.text')}>
      <div className={styles['members']}>
        <Section title={t('heartbeats.members')} fill aside={<span className="dim">{t('heartbeats.choose')}</span>}>
          <MemberTable members={members} />
        </Section>
      </div>
      {chartedNode?.external && (
        <Section title={t('phi.title', { node: chartedNode.node })}>
          <p className="pad dim">{t(`phi.external-${chartedNode.external}`)}</p>
        </Section>
      )}
      {chartedNode && !chartedNode.external && <NodeSuspicion key={chartedNode.node} node={chartedNode} />}
      <div className="split">
        <Section title={t('verdicts.title')}>
          <VerdictTable />
        </Section>
        <Section title={t('detector.title')}>
          <DetectorForm nodes={monitored} />
        </Section>
      </div>
    </Page>
  );
}

const VERDICT_ROWS_MAX = 200;

/** Failure detector verdicts, newest first, with their detection times. */
function VerdictTable() {
  const events = useEvents();
  const verdicts = useMemo(() => verdictsIn(events, VERDICT_ROWS_MAX), [events]);
  const causeOf = ({ cause, afterExitMs }: MonitorVerdict): string =>
    (cause === null ? '' : t(`verdict.cause.${cause}`)) +
    (afterExitMs === null ? '' : ` ${t('verdict.after-exit', { took: formatMs(afterExitMs) })}`);
  return (
    <Table
      label={t('verdicts.title')}
      scroll="short"
      none={t('verdicts.none')}
      rows={verdicts}
      keyOf={({ seq }) => seq}
      columns={[
        { title: t('field.at'), num: true, cell: ({ atMs }) => formatClock(atMs, true) },
        { title: t('field.node'), cell: ({ node }) => <NodeChip node={node} /> },
        {
          title: t('verdicts.verdict'),
          cell: ({ verdict }) => <Outcome status={verdict}>{t(`verdict.${verdict}`)}</Outcome>,
        },
        { title: t('field.took'), hint: t('hint.detection'), num: true, cell: ({ tookMs }) => formatMs(tookMs) },
        { title: t('verdicts.phi'), num: true, cell: phiOf },
        { title: t('field.cause'), wide: true, cell: causeOf },
      ]}
    />
  );
}

function phiOf({ phi, threshold }: MonitorVerdict): string {
  if (phi === null) return '–';
  return `${phi > 99 ? '> 99' : fixed(phi, 1)}${threshold === null ? '' : ` / ${threshold}`}`;
}

/**
 * Table of each node's heartbeats, with the time left until an overdue node is suspected and until it is probed to
 * confirm its death.
 */
function MemberTable({ members }: { members: readonly NodeSnapshot[] }) {
  const nowMs = useNowMs();
  const { nodes: selected } = useSelection();
  useSamplesTick();
  const ageOfBeat = ({ node }: NodeSnapshot) => {
    const beatMs = lastBeatMsOf(node);
    const age = beatMs === undefined ? '–' : t('age.ago', { age: formatElapsed(nowMs - beatMs) });
    return <span data-testid={`beat-age-${node}`}>{age}</span>;
  };
  const gaugeOf = (which: 'suspect' | 'dead', label: string): Column<NodeSnapshot> => ({
    title: t(`heartbeats.${which}-in`),
    hint: t(`hint.${which}-in`),
    cell: (node) => {
      const countdown = latestCountdown(node);
      if (countdown === undefined) return null;
      const deadline = countdown[which];
      return (
        <PhiGauge {...deadline} label={label} text={isOverdue(countdown) ? formatElapsed(deadline.leftMs) : '–'} />
      );
    },
  });
  return (
    <Table
      label={t('heartbeats.members')}
      scroll="long"
      rows={members}
      keyOf={({ node }) => node}
      isChosen={({ node }) => selected.includes(node)}
      columns={[
        {
          title: t('field.node'),
          mono: true,
          cell: (node) => (
            <span className="row">
              <NodeIcon node={node} size={18} />
              <RowButton onClick={() => selectNodes([node.node])}>{node.node}</RowButton>
            </span>
          ),
        },
        { title: t('field.state'), cell: (node) => <MemberState node={node} /> },
        { title: t('field.last-beat'), num: true, cell: ageOfBeat },
        {
          title: t('heartbeats.last-minute'),
          className: styles['stripColumn'],
          cell: (node) => <BeatStrip node={node} nowMs={nowMs} label={t('heartbeats.strip', { node: node.node })} />,
        },
        { title: t('heartbeats.mean'), num: true, hideWhenNarrow: true, cell: intervalText },
        {
          title: t('heartbeats.missed'),
          hint: t('hint.missed'),
          num: true,
          hideWhenNarrow: true,
          cell: missedBy,
        },
        gaugeOf('suspect', t('heartbeats.phi-route')),
        { ...gaugeOf('dead', t('heartbeats.phi-dead')), hideWhenNarrow: true },
      ]}
    />
  );
}

function intervalText(node: NodeSnapshot) {
  const countdown = latestCountdown(node);
  return countdown && `${formatMs(countdown.meanMs)} ± ${formatMs(countdown.sigmaMs)}`;
}

/** The failure detector's verdict comes first, because a paused node is also declared dead. */
function MemberState({ node }: { node: NodeSnapshot }) {
  const state = displayStateOf(node);
  if (state !== 'paused' || node.monitorState !== 'dead') return <StateText state={state} />;
  return (
    <>
      <StateText state="unheard" /> <span className="dim">({t('state.paused')})</span>
    </>
  );
}

/** One node's heartbeats over the last minute, drawn as ticks. */
function BeatStrip({ node: member, nowMs, label }: { node: NodeSnapshot; nowMs: number; label: string }) {
  const { node, role, external } = member;
  const draw = (canvas: HTMLCanvasElement, colours: Colours): void => {
    const surface = prepareCanvas(canvas);
    if (!surface) return;
    const { context, width, height } = surface;
    context.fillStyle = colours.line;
    context.fillRect(0, height - 1, width, 1);
    const meanMs = external === undefined ? (suspicionOf(node)?.meanMs ?? 1_000) : EXTERNAL_INTERVALS_MS[external];
    const onTimeColour = role === 'worker' ? colours.compute : colours.storage;
    for (const { x, late } of beatTicks(beatsOf(node), nowMs, width, meanMs)) {
      context.fillStyle = late ? colours.retry : onTimeColour;
      context.fillRect(Math.round(x) - 1, late ? 2 : 6, width < 260 ? 1 : 2, height - (late ? 4 : 8));
    }
  };
  return <Canvas className={styles['strip']} label={label} draw={draw} />;
}

const FIELDS = [
  { name: 'heartbeatIntervalMs', unit: ' ms', step: 50 },
  { name: 'thresholdRoute', unit: ' φ', step: 0.5 },
  { name: 'thresholdDead', unit: ' φ', step: 0.5 },
  { name: 'pauseMs', unit: ' ms', step: 250 },
  { name: 'windowSize', unit: '', step: 10 },
] as const;
const MONITORS = ['master', 'headnode'] as const;

/**
 * Form for the failure detector's parameters. It initially shows the monitor (master or headnode) that watches the
 * first of `nodes`. The user can switch to the other monitor.
 */
function DetectorForm({ nodes }: { nodes: readonly NodeSnapshot[] }) {
  useSamplesTick();
  const [first] = nodes;
  const [override, setOverride] = useState<{ monitor: Monitor; forNode: string | undefined } | null>(null);
  const defaultMonitor = (first && monitorOf(first.role)) ?? 'master';
  // A monitor that the user chose manually applies only until another node is selected.
  const monitor = override !== null && override.forNode === first?.node ? override.monitor : defaultMonitor;
  const parameters = detectorOf(monitor);
  return (
    <div className="pad stack">
      <SegmentedControl
        aria-label={t('detector.monitor')}
        value={monitor}
        onChange={(value) => setOverride({ monitor: value, forNode: first?.node })}
        data={MONITORS.map((value) => ({ value, label: t(`detector.monitor-${value}`) }))}
      />
      <DetectionTimePreview monitor={monitor} />
      {MONITORS.map((watcher) => {
        const watched = nodes.filter(({ role }) => monitorOf(role) === watcher).map(({ node }) => node);
        if (watched.length === 0) return null;
        return (
          <p key={watcher} className="dim hint full">
            {t('detector.watched', { nodes: watched.join(', '), count: watched.length, monitor: watcher })}
          </p>
        );
      })}
      {parameters ? (
        <ParametersForm
          key={monitor}
          label={t('detector.title')}
          fields={FIELDS.map((field) => ({ ...field, label: t(`detector.${field.name}`) }))}
          shape={detectorBody.shape}
          values={parameters}
          apply={(change) => callPanel('detector.set', { monitor, ...change })}
          conflictsIn={(values) =>
            isProbeDueFirst({ ...parameters, ...values }) ? { thresholdDead: t('detector.probe-first') } : {}
          }
          showsRanges
          note={t('detector.text', {
            monitor,
            nodes: monitor === 'master' ? 'workers' : 'datanodes',
            sigma: formatMs(parameters.sigmaMinMs),
          })}
        />
      ) : (
        <p className="dim">{t('detector.none', { monitor })}</p>
      )}
    </div>
  );
}

/** Shows how long failure detection takes with the current parameters, using one ready node as the example. */
function DetectionTimePreview({ monitor }: { monitor: Monitor }) {
  useSamplesTick();
  const alive = useMembers().filter((node) => monitorOf(node.role) === monitor && node.state === 'ready');
  const countdown = alive.map((node) => latestCountdown(node)).find((candidate) => candidate !== undefined);
  if (countdown === undefined) return null;
  const { suspect, dead } = countdown;
  return <p>{t('detector.effect', { suspect: formatMs(suspect.afterMs), dead: formatMs(dead.afterMs) })}</p>;
}
