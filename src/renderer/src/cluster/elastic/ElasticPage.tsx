/** Autoscaling page: worker count, scaling decisions, load balancing and the autoscaler's settings. */
import { Button, Progress, Select } from '@mantine/core';
import { useMemo } from 'react';
import {
  autoscalerBody,
  SCALING_POLICIES,
  type AutoscalerChange,
  type AutoscalerSnapshot,
  type AutoscalerSettings,
} from '#protocol/autoscaler.ts';
import { BALANCER_POLICIES } from '#protocol/balancing.ts';
import type { BalancerState, WorkerLoad } from '#protocol/stream.ts';
import { fixed, formatElapsed, formatCount, formatMs, formatRate, formatPercent } from '#core/shared/format.ts';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { callPanel } from '../../shared/actions.ts';
import { presetDraft } from '../../shared/features/load/draft.ts';
import { loadStore, startDraft } from '../../shared/features/load/load-store.ts';
import { StopTest, useRunningTest } from '../../shared/parts/RunningTest.tsx';
import { useIsLive } from '../../shared/player/playback.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip } from '../../shared/parts/NodeChip.tsx';
import { ParametersForm } from '../parts/ParametersForm.tsx';
import {
  describeDecision,
  describeInputs,
  describeNext,
  describeCurrentVerdict,
  isChange,
} from '../../shared/parts/describe-scaling.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { elasticNow, trafficFractions, type ExplainedTrace } from '../../shared/stores/elastic-store.ts';
import { useEvents, useNode } from '../../shared/stores/cluster-store.ts';
import { useSamplesTick } from '../../shared/stores/samples-store.ts';
import { ReadoutLine, ReadoutValue } from '../../shared/ui/Readout.tsx';
import { Outcome, StateText } from '../../shared/ui/StateText.tsx';
import { Table } from '../../shared/ui/Table.tsx';
import { Toggle } from '../../shared/ui/fields.tsx';
import { Page, Section } from '../../shared/ui/layout.tsx';
import { WorkerCharts } from './WorkerCharts.tsx';
import { decisionsIn, type LoggedDecision, type TakenOver } from './decisions.ts';
import styles from './elastic.module.css';

export function ElasticPage() {
  useSamplesTick();
  const { autoscaler, balancer } = elasticNow();
  return (
    <Page
      title={t('page.elastic')}
      text={t('elastic.text')}
      aside={autoscaler && <AutoscalerToggle autoscaler={autoscaler} />}
    >
      <div className="split">
        <Section title={t('elastic.over-time')} aside={autoscaler && <StepLoad />}>
          {autoscaler && <CurrentVerdict autoscaler={autoscaler} />}
          <WorkerCharts />
        </Section>
        <Section title={t('elastic.settings')}>{autoscaler && <ScalingForm settings={autoscaler.settings} />}</Section>
      </div>
      <div className="abreast">
        <Section title={t('elastic.by-worker')} aside={balancer && <Balancing balancer={balancer} />}>
          <WorkerTable />
        </Section>
        <Section title={t('elastic.log')}>
          <DecisionLog />
        </Section>
        <Section title={t('why.title')}>
          <BalancerDecisions />
        </Section>
      </div>
    </Page>
  );
}

/** Autoscaler toggle. Warns if enabling it would immediately remove workers. */
function AutoscalerToggle({ autoscaler: { active, settings } }: { autoscaler: AutoscalerSnapshot }) {
  const { enabled, maximum } = settings;
  const count = active - maximum;
  return (
    <>
      {!enabled && count > 0 && <span className="dim">{t('elastic.too-many', { count, maximum })}</span>}
      <Toggle
        className="push"
        label={t('elastic.switch')}
        checked={enabled}
        onChange={(checked) => fireAndForget(callPanel('autoscaler.set', { enabled: checked }))}
      />
    </>
  );
}

/** Turns the autoscaler on and runs the Load page's step load, which needs more workers with each step. */
async function runStepLoad(): Promise<void> {
  if ((await callPanel('autoscaler.set', { enabled: true })) === undefined) return;
  const draft = presetDraft('steps');
  loadStore.setState({ draft });
  await startDraft(draft, null);
}

function StepLoad() {
  const running = useRunningTest();
  const isLive = useIsLive();
  if (running === 'load' || running === 'sweep') return <StopTest test={running} />;
  return (
    <Button variant="filled" disabled={running !== undefined || !isLive} onClick={() => fireAndForget(runStepLoad())}>
      {t('elastic.step-load')}
    </Button>
  );
}

/** Shows the autoscaler's current decision and the measurements behind it. */
function CurrentVerdict({ autoscaler }: { autoscaler: AutoscalerSnapshot }) {
  const { facts, desired, active, standby, draining, settings, next } = autoscaler;
  const nextTrigger = settings.enabled ? describeNext(next) : '';
  return (
    <>
      <ReadoutLine>
        <em data-testid="scaling-verdict">{describeCurrentVerdict(autoscaler)}</em>
        {nextTrigger !== '' && <span>{nextTrigger}</span>}
        {!settings.enabled && facts.p95Ms === null && <span>{t('elastic.no-load')}</span>}
      </ReadoutLine>
      <ReadoutLine>
        <ReadoutValue name={t('elastic.active')} value={settings.enabled ? `${active} / ${desired}` : String(active)} />
        <ReadoutValue name={t('elastic.standby')} value={String(standby)} />
        <ReadoutValue name={t('elastic.draining')} value={String(draining)} />
        <ReadoutValue name={t('elastic.need')} value={facts.need === null ? '–' : String(facts.need)} />
        <ReadoutValue name={t('elastic.arrivals')} value={formatRate(facts.rate2)} />
        <ReadoutValue name={t('elastic.service')} value={formatMs(facts.serviceMs)} />
        <ReadoutValue name={t('elastic.p95')} value={formatMs(facts.p95Ms)} />
      </ReadoutLine>
    </>
  );
}

function Balancing({ balancer }: { balancer: BalancerState }) {
  const { policy, queueDepth, estimatedWaitMs, shedding, shed, retries, deadlineMissed } = balancer;
  return (
    <span className="row small dim wide-gap">
      <ReadoutValue name={t('balancing.queue')} value={formatCount(queueDepth)} />
      <ReadoutValue name={t('balancing.wait')} value={formatMs(estimatedWaitMs)} />
      <ReadoutValue name={t('balancing.retries')} value={formatCount(retries)} />
      <ReadoutValue name={t('balancing.shed')} value={formatCount(shed)} />
      <ReadoutValue name={t('balancing.missed')} value={formatCount(deadlineMissed)} />
      {shedding && <Outcome status="retry">{t('balancing.shedding')}</Outcome>}
      <Select
        aria-label={t('elastic.balancing')}
        data={BALANCER_POLICIES.map((value) => ({ value, label: t(`balancing.policy.${value}`) }))}
        value={policy}
        onChange={(selected) => selected && fireAndForget(callPanel('balancer.set', { policy: selected }))}
        w={290}
      />
    </span>
  );
}

/** Edits the autoscaler's policy and bounds at run time. */
function ScalingForm({ settings }: { settings: AutoscalerSettings }) {
  const apply = (change: AutoscalerChange) => callPanel('autoscaler.set', change);
  return (
    <ParametersForm
      className="pad"
      label={t('elastic.settings')}
      fields={[
        {
          name: 'thresholdMs',
          label: t('elastic.thresholdMs'),
          hint: t('elastic.hint.thresholdMs'),
          unit: ' ms',
          step: 50,
        },
        { name: 'minimum', label: t('elastic.minimum'), step: 1 },
        { name: 'maximum', label: t('elastic.maximum'), step: 1 },
        { name: 'standby', label: t('elastic.standby-count'), hint: t('elastic.hint.standby'), step: 1 },
        {
          name: 'shrinkAfterMs',
          label: t('elastic.shrinkAfterMs'),
          hint: t('elastic.hint.shrinkAfterMs'),
          unit: ' s',
          factor: 1_000,
          step: 5,
        },
      ]}
      shape={autoscalerBody.shape}
      values={settings}
      apply={apply}
      conflictsIn={({ minimum, maximum }) =>
        minimum > maximum ? { minimum: t('elastic.order'), maximum: t('elastic.order') } : {}
      }
      note={t('elastic.note')}
    >
      <Select
        className="full"
        label={t('elastic.policy')}
        data={SCALING_POLICIES.map((value) => ({ value, label: t(`scaling.policy.${value}`) }))}
        value={settings.policy}
        onChange={(policy) => policy && fireAndForget(apply({ policy }))}
      />
    </ParametersForm>
  );
}

/** Table of the load balancer's statistics for each worker. */
function WorkerTable() {
  useSamplesTick();
  const traffic = trafficFractions();
  return (
    <div className={styles['workers']}>
      <Table
        label={t('elastic.by-worker')}
        scroll="long"
        rows={elasticNow().workers.toSorted((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }))}
        keyOf={({ node }) => node}
        columns={[
          { title: t('field.node'), cell: ({ node }) => <NodeChip node={node} /> },
          { title: t('field.state'), cell: (worker) => <WorkerState worker={worker} /> },
          {
            title: t('elastic.traffic'),
            hint: t('elastic.hint.traffic'),
            cell: ({ node }) => <TrafficBar fraction={traffic.get(node) ?? null} />,
          },
          { title: t('elastic.in-flight'), num: true, cell: ({ inFlight, capacity }) => `${inFlight} / ${capacity}` },
          { title: t('elastic.waiting'), num: true, cell: ({ waiting }) => waiting },
          { title: t('elastic.ewma'), hint: t('elastic.hint.ewma'), num: true, cell: ({ ewmaMs }) => formatMs(ewmaMs) },
          { title: t('elastic.dispatched'), num: true, cell: ({ dispatched }) => formatCount(dispatched) },
          {
            title: t('elastic.weight'),
            hint: t('elastic.hint.weight'),
            num: true,
            cell: ({ weight }) => fixed(weight, 2),
          },
          { title: t('elastic.errors'), num: true, cell: ({ consecutiveErrors }) => consecutiveErrors },
        ]}
      />
    </div>
  );
}

function WorkerState({ worker: { node, ejectedUntilMs } }: { worker: WorkerLoad }) {
  const nowMs = useNowMs();
  const state = useNode(node)?.state;
  if (ejectedUntilMs !== null)
    return <Outcome status="retry">{t('elastic.ejected', { left: formatElapsed(ejectedUntilMs - nowMs) })}</Outcome>;
  return state && <StateText state={state} />;
}

const TrafficBar = ({ fraction }: { fraction: number | null }) => (
  <span className="row">
    <Progress w={120} value={100 * (fraction ?? 0)} aria-hidden="true" />
    <span className="num">{formatPercent(fraction)}</span>
  </span>
);

const BALANCER_ROWS_MAX = 10;

/** Recent balancer decisions: the selected worker, the reason, and the other candidates. */
function BalancerDecisions() {
  useSamplesTick();
  const describeOthers = ({ why }: ExplainedTrace): string =>
    why.candidates
      .slice(1)
      .map(({ node, inFlight, ewmaMs, excluded }) => {
        const facts = excluded === undefined ? `${inFlight}, ${formatMs(ewmaMs)}` : t(`why.excluded.${excluded}`);
        return `${node} (${facts})`;
      })
      .join(' · ') || '–';
  return (
    <Table
      label={t('why.title')}
      scroll="short"
      none={t('why.none')}
      rows={elasticNow().explained.slice(0, BALANCER_ROWS_MAX)}
      keyOf={({ id }) => id}
      columns={[
        { title: t('field.at'), num: true, cell: ({ atMs }) => formatClock(atMs, true) },
        { title: t('field.worker'), cell: ({ why }) => <NodeChip node={why.worker} /> },
        { title: t('field.cause'), cell: ({ why }) => t(`why.reason.${why.reason}`) },
        { title: t('elastic.in-flight'), num: true, cell: ({ why }) => why.candidates[0]?.inFlight ?? '–' },
        { title: t('elastic.ewma'), num: true, cell: ({ why }) => formatMs(why.candidates[0]?.ewmaMs || null) },
        { title: t('why.others'), className: styles['text'], cell: describeOthers },
      ]}
    />
  );
}

const DECISION_ROWS_MAX = 100;

/** Table of autoscaler decisions, newest first, each with its policy, inputs and next scaling trigger. */
function DecisionLog() {
  const events = useEvents();
  const decisions = useMemo(() => decisionsIn(events, DECISION_ROWS_MAX), [events]);
  const textClass = styles['text'];
  return (
    <div className={styles['log']}>
      <Table
        label={t('elastic.log')}
        scroll="short"
        isPlain
        none={t('elastic.log-none')}
        rows={decisions}
        keyOf={({ seq }) => seq}
        columns={[
          { title: t('field.at'), num: true, cell: ({ atMs }) => formatClock(atMs) },
          { title: t('elastic.decided'), className: textClass, cell: (logged) => <DecisionCell logged={logged} /> },
          { title: t('elastic.policy'), cell: ({ decision }) => t(`scaling.policy.${decision.policy}`) },
          {
            title: t('field.observed'),
            className: textClass,
            cell: ({ decision }) => describeInputs(decision.facts),
          },
          {
            title: t('elastic.next'),
            className: textClass,
            cell: ({ decision }) => describeNext(decision.next) || '–',
          },
        ]}
      />
    </div>
  );
}

function DecisionCell({ logged: { decision, takenOver } }: { logged: LoggedDecision }) {
  return (
    <>
      <Outcome status={isChange(decision) ? 'asked' : 'retry'}>{describeDecision(decision)}</Outcome>
      {takenOver.map((taken) => (
        <Takeover key={taken.node} taken={taken} />
      ))}
    </>
  );
}

/**
 * Shows how long a new worker took to get its first task. If it was a standby, also shows the time saved compared with
 * a cold start.
 */
function Takeover({ taken: { node, wasStandby, givenMs, startMs } }: { taken: TakenOver }) {
  const tookText = formatMs(givenMs);
  return (
    <span className={styles['taken']}>
      <NodeChip node={node} /> {t(wasStandby ? 'elastic.took-over' : 'elastic.took-over-cold', { given: tookText })}
      {wasStandby && startMs !== null && startMs > givenMs && (
        <b>{t('elastic.saved', { cold: formatMs(startMs), saved: formatMs(startMs - givenMs) })}</b>
      )}
    </span>
  );
}
