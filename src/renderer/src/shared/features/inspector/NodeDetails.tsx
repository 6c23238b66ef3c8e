/** Inspector tabs for the selected nodes: overview, logs, terminal and faults. */
import { Button, NumberInput, Tabs } from '@mantine/core';
import { useState, use } from 'react';
import { IconHelpCircle } from 'virtual:icons';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Measuring, ServiceInfo } from '#core/shared/services/project.ts';
import { formatElapsed, formatBytes, formatMs, formatPercent } from '#core/shared/format.ts';
import { callPanel } from '../../actions.ts';
import { fixOfError } from '#core/shared/doctor/findings.ts';
import { t } from '../../messages/i18n.ts';
import { ActiveFaults } from '../../parts/ActiveFaults.tsx';
import { LogLines } from '../../parts/LogLines.tsx';
import { useLogs } from '../../parts/use-logs.ts';
import { NodeIcon } from '../../parts/NodeIcon.tsx';
import { faultsAffecting } from '../../parts/fault-marks.ts';
import { hostName, displayStateOf, roleName } from '../../parts/display-state.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { Slots } from '../../parts/slots.ts';
import { useIsLive } from '../../player/playback.ts';
import { NODE_ACTIONS, availableActions } from '../../registry/node-actions.ts';
import { useNowMs } from '../../stores/clock-store.ts';
import { INSPECTOR_TABS, showTab, useNavigation } from '../../stores/navigation-store.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { currentBeatOf, lastBeatMsOf, usageOf, usagesOf, useSamplesTick } from '../../stores/samples-store.ts';
import { selectNodes } from '../../stores/selection-store.ts';
import { PropertyList, type Property } from '../../ui/PropertyList.tsx';
import { Sparkline } from '../../ui/Sparkline.tsx';
import { StateText } from '../../ui/StateText.tsx';
import { ClickableRow, RowButton } from '../../ui/Table.tsx';
import { formatClock } from '../../ui/format-clock.ts';
import table from '../../ui/table.module.css';
import { hasFailureToExplain, showWhatHappened } from '../sequence/what-happened.ts';
import { FaultsTab } from './FaultsTab.tsx';
import { TerminalTab } from './TerminalTab.tsx';
import styles from './inspector.module.css';

export function NodeDetails({ nodes }: { nodes: readonly NodeSnapshot[] }) {
  const desired = useNavigation(({ inspectorTab }) => inspectorTab);
  const engine = useCluster((snapshot) => snapshot.engine?.name);
  const [first] = nodes;
  if (first === undefined) return null;
  const single = nodes.length === 1;
  // External programs, which Orrery did not start, get only the overview tab. They have no log to read and no process
  // to inject faults into.
  const isManaged = nodes.some(({ external }) => external === undefined);
  // `break` is the faults tab. The logs and terminal tabs need a single node.
  const tabs = INSPECTOR_TABS.filter((name) => {
    if (name === 'overview') return true;
    if (name === 'break') return isManaged;
    if (name === 'terminal') return isManaged && single && (engine === 'docker' || engine === 'kubernetes');
    return isManaged && single;
  });
  const tab = tabs.find((name) => name === desired) ?? 'overview';
  return (
    <Tabs
      className={styles['tabs'] ?? ''}
      value={tab}
      onChange={(value) => showTab(tabs.find((name) => name === value) ?? 'overview')}
      keepMounted={false}
    >
      <Tabs.List>
        {tabs.map((name) => (
          <Tabs.Tab key={name} value={name} data-tour={`${name} ${first.role}`}>
            {t(`inspector.${name}`)}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      <Tabs.Panel value="overview" className="stack pad scroll" tabIndex={0}>
        {single ? <Overview node={first} /> : <NodeList nodes={nodes} />}
      </Tabs.Panel>
      {single && (
        <Tabs.Panel value="logs" className="stack pad scroll">
          <Logs key={first.node} node={first.node} />
        </Tabs.Panel>
      )}
      {single && (
        <Tabs.Panel value="terminal" className="stack pad scroll">
          {engine === 'kubernetes' ? (
            <p className="dim">{t('kubernetes.no-terminal')}</p>
          ) : (
            <TerminalTab key={`${first.node}:${first.incarnation ?? 0}`} node={first} />
          )}
        </Tabs.Panel>
      )}
      <Tabs.Panel value="break" className="stack pad scroll" tabIndex={0}>
        <FaultsTab target={{ nodes: nodes.map(({ node }) => node) }} />
      </Tabs.Panel>
    </Tabs>
  );
}

/** Lists the selected nodes; clicking one narrows the selection to it. */
function NodeList({ nodes }: { nodes: readonly NodeSnapshot[] }) {
  return (
    <>
      <KillOrRespawn nodes={nodes} />
      <table className={table['table']} aria-label={t('bulk.list')}>
        <tbody>
          {nodes.map((node) => (
            <ClickableRow key={node.node}>
              <td>
                <NodeIcon node={node} size={18} />
              </td>
              <td className="mono" data-wide>
                <RowButton onClick={() => selectNodes([node.node])}>{node.node}</RowButton>
              </td>
              <td>
                <StateText state={displayStateOf(node)} />
              </td>
            </ClickableRow>
          ))}
        </tbody>
      </table>
    </>
  );
}

/** The output of one node, live. */
function Logs({ node }: { node: string }) {
  const { lines, ended } = useLogs(node);
  // Undefined while the log is open; '' after a normal end; otherwise the error message.
  const endReason = ended[node];
  return (
    <LogLines label={t('logs.lines', { node })} lines={lines}>
      {endReason !== undefined && <div className="dim">{endReason === '' ? t('logs.ended') : endReason}</div>}
      {lines.length === 0 && endReason === undefined && <div className="dim">{t('logs.nothing')}</div>}
    </LogLines>
  );
}

/** Overview tab of one node: its state, the Kill and Respawn buttons, resource usage and counters. */
function Problem({ trouble: { code, text } }: { trouble: NonNullable<NodeSnapshot['trouble']> }) {
  const fix = fixOfError(code);
  return (
    <div className="alert" role="alert">
      {t('node.problem', { text })}
      {fix !== null && <p>{t(fix)}</p>}
    </div>
  );
}

function Overview({ node }: { node: NodeSnapshot }) {
  const { Health } = use(Slots);
  const nowMs = useNowMs();
  const age = formatElapsed(nowMs - node.sinceMs);
  return (
    <>
      <div className="row">
        <NodeIcon node={node} size={44} />
        <div>
          <div>{roleName(node)}</div>
          <div className="dim">
            {/* Show the time since the node was declared dead. It went silent earlier than that, so "silent for" would understate the time. */}
            {node.tombstone?.cause === 'silent' ? (
              t('outage.declared-dead-ago', { age })
            ) : (
              <>
                <StateText state={displayStateOf(node)} /> {t('age.since', { age })}
              </>
            )}
          </div>
        </div>
      </div>
      <KillOrRespawn nodes={[node]} />
      {hasFailureToExplain(node) && (
        <Button
          title={t('hint.explain')}
          leftSection={<IconHelpCircle size={15} aria-hidden="true" />}
          onClick={() => showWhatHappened(node.node)}
        >
          {t('action.explain')}
        </Button>
      )}
      {node.external !== undefined && <p className="dim">{t('external.note')}</p>}
      {node.trouble && <Problem trouble={node.trouble} />}
      {node.service && <ServiceDetails service={node.service} measuring={node.measuring} />}
      <Health node={node} />
      <Usage node={node} />
      <NodeProperties node={node} nowMs={nowMs} />
    </>
  );
}

/** CPU and memory sparklines with their latest values. */
function Usage({ node }: { node: NodeSnapshot }) {
  useSamplesTick();
  const usage = usageOf(node);
  if (usage === undefined) return null;
  const past = usagesOf(node.node);
  const curves = [
    { label: t('field.cpu'), now: formatPercent(usage.cpuShare), values: past.map(({ cpuShare }) => cpuShare) },
    {
      label: t('field.memory'),
      now: formatBytes(usage.memoryBytes),
      values: past.map(({ memoryBytes }) => memoryBytes),
    },
  ];
  return curves.map(({ label, now, values }) => (
    <figure key={label}>
      <figcaption className="row between">
        <span>{label}</span>
        <span className="num">{now}</span>
      </figcaption>
      {values.length > 2 && values.every(Number.isFinite) && (
        <Sparkline values={values} label={t('node.history', { what: label })} />
      )}
    </figure>
  ));
}

function NodeProperties({ node, nowMs }: { node: NodeSnapshot; nowMs: number }) {
  useSamplesTick();
  const { tombstone, host, readyTookMs } = node;
  const beatMs = lastBeatMsOf(node.node);
  const aliveBeat = currentBeatOf(node);
  // A `tombstone` records how a dead node ended. Entries that evaluate to false are not shown.
  const properties: Property[] = [
    tombstone !== null && [t('field.cause'), t(`cause.${tombstone.cause}`)],
    tombstone !== null && [t('field.at'), formatClock(tombstone.atMs, true)],
    typeof tombstone?.exitCode === 'number' && [t('field.exit-code'), String(tombstone.exitCode)],
    !!tombstone?.by && [t('field.by'), t(`actor.${tombstone.by}`)],
    host !== undefined && [t('field.host'), hostName(host)],

    // Omit the startup time if it is unknown (0), as for a container that was already running when it was discovered.
    readyTookMs !== 0 && [t('field.ready-in'), formatMs(readyTookMs)],
    beatMs !== undefined && [t('field.last-beat'), t('age.ago', { age: formatElapsed(nowMs - beatMs) })],
    aliveBeat !== undefined && [t('field.in-flight'), String(aliveBeat.inFlight)],
    typeof aliveBeat?.eventLoopLagMs === 'number' && [
      t('field.lag'),
      formatMs(aliveBeat.eventLoopLagMs),
      t('hint.lag'),
    ],
  ];
  return <PropertyList properties={properties} />;
}

/**
 * Details of a Compose service's container: image, addresses, ports and replica count, and a note if its traffic is not
 * measured.
 */
function ServiceDetails({ service, measuring }: { service: ServiceInfo; measuring: Measuring | undefined }) {
  const ports = service.ports.map(({ container, host, protocol }) => {
    const inside = protocol === 'udp' ? `${container}/udp` : String(container);
    return `localhost:${host} → ${inside}`;
  });
  return (
    <>
      {measuring?.state === 'off' && <p className="dim">{t('projects.not-measured', { reason: measuring.reason })}</p>}
      <PropertyList
        properties={[
          [t('field.image'), service.image],
          !!service.addresses?.length && [t('field.address'), service.addresses.join(', ')],
          [t('field.ports'), ports.length === 0 ? '–' : ports.join(', ')],
        ]}
      />
      {service.service !== '' && <Replicas service={service.service} />}
    </>
  );
}

function Replicas({ service }: { service: string }) {
  const currentCount = useCluster(({ nodes }) => nodes.filter((node) => node.service?.service === service).length);
  /** The replica count that the user typed, or null until the field is edited. An empty field is '', not zero. */
  const [typed, setTyped] = useState<number | string | null>(null);
  const desired = typeof typed === 'number' && typed !== currentCount ? typed : null;
  const [busy, setBusy] = useState(false);
  const scale = async (count: number): Promise<void> => {
    setBusy(true);
    await callPanel('projects.scale', { service, count });
    setBusy(false);
    setTyped(null);
  };
  return (
    <form className="row bottom" onSubmit={onFormSubmit(() => desired !== null && fireAndForget(scale(desired)))}>
      <NumberInput
        label={t('projects.replicas', { service })}
        value={typed ?? currentCount}
        onChange={setTyped}
        min={0}
        max={100}
        w={150}
      />
      <Button type="submit" loading={busy} disabled={desired === null}>
        {t('projects.scale')}
      </Button>
    </form>
  );
}

const BUTTON_ACTIONS = NODE_ACTIONS.filter(({ id }) => id === 'kill' || id === 'respawn');

/**
 * Shows the Kill and Respawn buttons and the active faults. A button that does not apply is disabled instead of hidden,
 * so that neither moves.
 */
function KillOrRespawn({ nodes }: { nodes: readonly NodeSnapshot[] }) {
  const all = useCluster((snapshot) => snapshot.nodes);
  const faults = useCluster((snapshot) => snapshot.faults);
  const isEngineLost = useCluster((snapshot) => snapshot.engineLost !== null);
  const isLive = useIsLive();
  const offers = availableActions(nodes);
  return (
    <>
      {offers.length > 0 && (
        <div className="form">
          {BUTTON_ACTIONS.map((action) => {
            const targets = offers.find((offer) => offer.action === action)?.nodes ?? [];
            const label = t(action.label);
            return (
              <Button
                key={action.id}
                variant={action.id === 'respawn' && targets.length > 0 ? 'filled' : 'default'}
                disabled={isEngineLost || !isLive || targets.length === 0}
                title={t(action.hint, { count: targets.length })}
                leftSection={<action.icon size={15} aria-hidden="true" />}
                data-tour={`${action.id} ${nodes[0]?.role ?? ''}`}
                onClick={() => fireAndForget(action.perform(targets))}
              >
                {targets.length > 1 ? t('action.on-several', { action: label, count: targets.length }) : label}
              </Button>
            );
          })}
        </div>
      )}
      <ActiveFaults faults={faultsAffecting(faults, all, { nodes: nodes.map(({ node }) => node) })} />
    </>
  );
}
