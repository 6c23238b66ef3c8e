/** Latency page: current and historical percentiles by series, kind, role or node. */
import { Button, Checkbox, NumberInput, SegmentedControl } from '@mantine/core';
import { useCallback, useEffect, useMemo, useState, type ReactNode } from 'react';
import { firstStepAfter, GROUPINGS, type Grouping, type LatencyHistory } from '#core/shared/latency/latency-history.ts';
import type { TraceHead } from '#core/shared/latency/trace-query.ts';
import { callPanel, startDemoLoad } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { t } from '../../messages/i18n.ts';
import { QuantileButtons } from '../../parts/QuantileButtons.tsx';
import { SendRequest } from '../../parts/SendRequest.tsx';
import { useFetched } from '../../parts/use-fetched.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';
import { useSystemStartMs, useCluster } from '../../stores/cluster-store.ts';
import { EmptyState, Page, Section } from '../../ui/layout.tsx';
import { windowNowMs } from '../../stores/clock-store.ts';
import { axisStart } from '../../ui/time-scale.ts';
import { Charts } from './Charts.tsx';
import { groupTitle, GroupTable } from './GroupTable.tsx';
import { SlowestTable } from './SlowestTable.tsx';
import { LATENCY_RANGES, type LatencyRange } from './latency-view.ts';

type LatencyData = {
  history: LatencyHistory;
  traces: TraceHead[];
  fromMs: number;
  toMs: number;
  sinceMs: number | null;
};
const SLOWEST = 20;
/** The time axis of a chart spans at least this many time steps. */
const AXIS_STEPS_MIN = 30;

/**
 * `sinceMs` is when the current cluster or project started; null includes data from before that. `by` is how requests
 * are grouped. `selectedGroup` is the group to chart, or null for all.
 */
type LatencyQuery = {
  span: LatencyRange;
  sinceMs: number | null;
  by: Grouping;
  selectedGroup: string | null;
  quantiles: number[];
  failedOnly: boolean;
};

function useLatencyData({
  span,
  sinceMs,
  by,
  selectedGroup,
  quantiles,
  failedOnly,
}: LatencyQuery): LatencyData | undefined {
  const fetchData = useCallback(async (): Promise<LatencyData> => {
    const toMs = windowNowMs();
    const fromMs = Math.max(toMs - span.ms, sinceMs === null ? 0 : firstStepAfter(sinceMs, toMs));
    const query = { fromMs, toMs, by, group: selectedGroup };
    const [history, traces] = await Promise.all([
      getClient().call('latency.history', { ...query, quantiles }),
      getClient().call('traces.list', { ...query, failedOnly, limit: SLOWEST }),
    ]);
    // Exclude the last time step, which is still incomplete and would look like a drop in the request rate.
    const endMs = Math.floor(toMs / history.stepMs) * history.stepMs;
    const shownFromMs = axisStart(endMs, span.ms, history.points[0]?.atMs ?? null, AXIS_STEPS_MIN * history.stepMs);
    return { history, traces, fromMs: shownFromMs, toMs: endMs, sinceMs };
  }, [span, sinceMs, quantiles, by, selectedGroup, failedOnly]);
  return useFetched(fetchData, { pollMs: () => span.everyMs, keepsPrevious: true }).value;
}

/**
 * Subscribes to request tracing, because a project's slowest requests are retained only while there is a subscriber.
 * `onFraction` receives the fraction of time during which tracing is active. Returns an unsubscribe function.
 */
function followRequests(onFraction: (share: number) => void): () => void {
  const subscription = new AbortController();
  const follow = async (): Promise<void> => {
    for await (const { share } of getClient().stream('requests.follow', undefined, subscription.signal))
      onFraction(share);
  };
  fireAndForget(follow());
  return () => subscription.abort();
}

export function LatencyPage() {
  const [span, setSpan] = useState<LatencyRange>(LATENCY_RANGES[0]);
  const isProject = useCluster(({ project }) => project !== null);
  const [clusterGrouping, setClusterGrouping] = useState<Grouping>('series');
  // A Compose project's requests have no kinds or roles, so they are always grouped by connection. The latency history
  // stores the connection in its `node` field.
  const by = isProject ? 'node' : clusterGrouping;
  const [selectedGroup, setSelectedGroup] = useState<string | null>(null);
  const [chosen, setChosen] = useState<ReadonlySet<number>>(new Set([0.5, 0.95, 0.99]));
  const [failedOnly, setFailedOnly] = useState(false);
  const quantiles = useMemo(() => [...chosen].sort((a, b) => a - b), [chosen]);
  const systemStartMs = useSystemStartMs();
  const [tracedFraction, setTracedFraction] = useState(1);
  useEffect(() => (isProject ? followRequests(setTracedFraction) : undefined), [isProject]);
  const [withEarlier, setWithEarlier] = useState(false);
  const data = useLatencyData({
    span,
    sinceMs: withEarlier ? null : systemStartMs,
    by,
    selectedGroup,
    quantiles,
    failedOnly,
  });
  const chooseBy = (value: Grouping): void => {
    setClusterGrouping(value);
    setSelectedGroup(null);
  };
  return (
    <Page title={t('page.latency')} text={t('latency.text')} aside={isProject && <SendRequest />}>
      <div className="row wide-gap" style={{ rowGap: 8 }}>
        <SegmentedControl
          aria-label={t('latency.span')}
          data={LATENCY_RANGES.map(({ key }) => ({ value: key, label: t(`latency.span.${key}`) }))}
          value={span.key}
          onChange={(value) => setSpan(LATENCY_RANGES.find(({ key }) => key === value) ?? LATENCY_RANGES[0])}
        />
        {!isProject && (
          <SegmentedControl
            aria-label={t('latency.by')}
            data={GROUPINGS.map((value) => ({ value, label: t(`latency.by.${value}`) }))}
            value={by}
            onChange={chooseBy}
          />
        )}
        <Checkbox
          label={t('latency.with-earlier')}
          checked={withEarlier}
          onChange={(event) => setWithEarlier(event.currentTarget.checked)}
        />
      </div>
      {data !== undefined && data.history.groups.length === 0 && <NothingYet />}
      {data !== undefined && data.history.groups.length > 0 && (
        <Figures
          {...{
            seen: data,
            span,
            by,
            selectedGroup,
            quantiles,
            failedOnly,
            tracedFraction,
            setSelectedGroup,
            setFailedOnly,
          }}
        >
          <QuantileButtons chosen={chosen} choose={setChosen} />
          <CustomPercentileInput add={(q) => setChosen(new Set([...chosen, q]))} />
        </Figures>
      )}
    </Page>
  );
}

function NothingYet() {
  const isProject = useCluster(({ project }) => project !== null);
  if (isProject) return <EmptyState title={t('latency.none')} text={t('latency.none-text')} />;
  return (
    <EmptyState title={t('latency.none')} text={t('latency.none-text')}>
      <div className="row center">
        <Button onClick={() => fireAndForget(callPanel('tasks.calculate', { expression: '6 * 7' }))}>
          {t('latency.send-one')}
        </Button>
        <Button variant="filled" onClick={() => fireAndForget(startDemoLoad())}>
          {t('latency.send-many')}
        </Button>
      </div>
    </EmptyState>
  );
}

type FiguresProps = Omit<LatencyQuery, 'sinceMs'> & {
  /** The loaded history and traces. */
  seen: LatencyData;
  /** Controls for the header of the charts. */
  children: ReactNode;
  tracedFraction: number;
  setSelectedGroup(group: string | null): void;
  setFailedOnly(only: boolean): void;
};

function Figures(props: FiguresProps) {
  const {
    seen: data,
    span,
    by,
    selectedGroup,
    quantiles,
    failedOnly,
    tracedFraction,
    setSelectedGroup,
    setFailedOnly,
  } = props;
  const { history, traces, fromMs, toMs } = data;
  const isProject = useCluster(({ project }) => project !== null);
  const title = selectedGroup === null ? t(isProject ? 'latency.entry' : 'latency.all') : groupTitle(by, selectedGroup);
  return (
    <>
      <Section
        title={t('latency.chart', { series: title })}
        aside={
          <div className="row end">
            {selectedGroup !== null && (
              <Button variant="subtle" onClick={() => setSelectedGroup(null)}>
                {t('latency.show-all')}
              </Button>
            )}
            {props.children}
          </div>
        }
      >
        <Charts {...{ title, quantiles, history, fromMs, toMs }} sinceMs={data.sinceMs} />
      </Section>
      <div className="abreast">
        <Section title={t('latency.groups', { span: t(`latency.span.${span.key}`) })}>
          <GroupTable groups={history.groups} {...{ by, quantiles, selectedGroup }} choose={setSelectedGroup} />
        </Section>
        <SlowestTable {...{ traces, failedOnly, tracedFraction, setFailedOnly }} />
      </div>
    </>
  );
}

/** Input for a custom percentile. */
function CustomPercentileInput({ add }: { add: (q: number) => void }) {
  const [percent, setPercent] = useState<number | string>('');
  const q = Number(percent) / 100;
  const valid = percent !== '' && q > 0 && q <= 1;
  return (
    <form
      onSubmit={onFormSubmit(() => {
        if (valid) add(Number(q.toFixed(6)));
        setPercent('');
      })}
    >
      <NumberInput
        aria-label={t('latency.any')}
        placeholder="p 99.5"
        hideControls
        min={0}
        max={100}
        clampBehavior="strict"
        decimalScale={3}
        value={percent}
        onChange={setPercent}
        w={76}
      />
    </form>
  );
}
