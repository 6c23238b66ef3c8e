/**
 * Failure detector details for one node: a chart of its suspicion level (φ), the formula for φ with live values, and
 * the intervals between its heartbeats. The detector computes two values of φ. The node is suspected when `phiRoute`
 * reaches `thresholdRoute`. It is probed to confirm its death when `phiDead` reaches `thresholdDead`. `phiDead` allows
 * `pauseMs` more silence than `phiRoute`.
 */
import { useElementSize } from '@mantine/hooks';
import { useMemo } from 'react';
import { Bar, ComposedChart, Line, XAxis } from 'recharts';
import type { DetectorParameters, Suspicion } from '#protocol/stream.ts';
import type { BarFigure } from '#core/shared/chart/figure.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { fixed, formatElapsed, formatMs } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';
import { FaultStrip } from '../../shared/parts/FaultStrip.tsx';
import { faultSpans } from '../../shared/parts/fault-spans.ts';
import { displayStateOf } from '../../shared/parts/display-state.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useEvents } from '../../shared/stores/cluster-store.ts';
import { beatsOf, lastBeatMsOf, suspicionOf, suspicionsOf, useSamplesTick } from '../../shared/stores/samples-store.ts';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { Savable } from '../../shared/ui/Savable.tsx';
import { AXIS_NUMBERS, TimeChart } from '../../shared/ui/TimeChart.tsx';
import { legendStyle } from '../../shared/ui/canvas.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { GUTTER, RIGHT } from '../../shared/ui/plot.ts';
import { phiMax, STRIP_SPAN_MS } from './beat-scale.ts';
import { isOverdue, latestCountdown, parametersOf, type Countdown } from './countdown.ts';
import { gapHistogram } from './gap-histogram.ts';

export function NodeSuspicion({ node }: { node: NodeSnapshot }) {
  const nowMs = useNowMs();
  const { ref, width } = useElementSize();
  useSamplesTick();
  const isDead = node.state === 'dead';
  const parameters = parametersOf(node);
  const countdown = latestCountdown(node);
  // The monitor reports no estimate for a node that was already dead when the window opened.
  const initialEstimate = parameters && { meanMs: parameters.heartbeatIntervalMs, sigmaMs: parameters.sigmaMinMs };
  const lastBeatMs = lastBeatMsOf(node.node);
  const sentenceOf = ({ suspect, dead }: Countdown): string => {
    const after = { suspect: formatMs(suspect.afterMs), dead: formatMs(dead.afterMs) };
    return t('phi.sentence', { node: node.node, state: t(`state.${displayStateOf(node)}`), ...after });
  };
  return (
    <div className="split">
      <Section title={t('phi.title', { node: node.node })}>
        {countdown && <p className="pad">{sentenceOf(countdown)}</p>}
        {isDead && lastBeatMs !== undefined && (
          <p className="pad">{t('phi.dead-sentence', { node: node.node, age: formatElapsed(nowMs - lastBeatMs) })}</p>
        )}
        {parameters && <PhiChart node={node.node} parameters={parameters} />}
        <div className="pad">
          {countdown ? <Deadlines countdown={countdown} /> : <p className="dim">{t('phi.none')}</p>}
        </div>
      </Section>
      <Section title={t('gaps.title', { node: node.node })}>
        <div className="pad">
          <div ref={ref}>
            <GapChart node={node.node} width={width} suspicion={suspicionOf(node.node) ?? initialEstimate} />
          </div>
        </div>
      </Section>
    </div>
  );
}

const DEADLINES = ['suspect', 'dead'] as const;

/**
 * Shows the time left until the node is suspected and until it is probed to confirm its death, with the φ calculation
 * for each.
 */
function Deadlines({ countdown }: { countdown: Countdown }) {
  return (
    <>
      <PropertyList
        properties={DEADLINES.map((which) => {
          const { afterMs, leftMs } = countdown[which];
          const left = leftMs === 0 ? t('countdown.due') : formatElapsed(leftMs);
          const text = isOverdue(countdown) ? `${left}, ${t('countdown.after', { after: formatMs(afterMs) })}` : '–';
          return [t(`heartbeats.${which}-in`), text, t(`hint.${which}-in`)];
        })}
      />
      <details>
        <summary>{t('heartbeats.formula-title')}</summary>
        <div className="mono dim">{t('heartbeats.formula')}</div>
        {DEADLINES.map((which) => (
          <Formula key={which} {...countdown} {...countdown[which]} />
        ))}
      </details>
    </>
  );
}

/**
 * Shows the calculation of φ. `y` is how far the time since the last heartbeat exceeds the expected interval, in
 * standard deviations.
 */
function Formula({ silentMs, meanMs, sigmaMs, pauseMs, phi, threshold }: Countdown & Countdown['dead']) {
  const mean = pauseMs > 0 ? `(${Math.round(meanMs)} + ${pauseMs})` : Math.round(meanMs);
  const y = fixed((silentMs - meanMs - pauseMs) / sigmaMs, 2);
  return (
    <div className="mono">
      <div className="dim">{`y = (${Math.round(silentMs)} − ${mean}) / ${Math.round(sigmaMs)} = ${y}`}</div>
      {`φ = log₁₀(1 + e^(1.5976·y + 0.070566·y³)) = ${phi > 99 ? '> 99' : fixed(phi, 2)} / ${threshold}`}
    </div>
  );
}

type GapProps = { node: string; width: number; suspicion: Pick<Suspicion, 'meanMs' | 'sigmaMs'> | undefined };

/** Histogram of heartbeat inter-arrival times, overlaid with the normal distribution that φ assumes. */
function GapChart({ node, width, suspicion }: GapProps) {
  const gaps = [...beatsOf(node)].flatMap(({ gapMs }) => (gapMs === null ? [] : [gapMs]));
  const histogram = suspicion ? gapHistogram(gaps, suspicion.meanMs, suspicion.sigmaMs) : null;
  if (!histogram || !suspicion) return <p className="dim">{t('gaps.none')}</p>;
  const { bins, count, meanMs, deviationMs } = histogram;
  const measured = t('gaps.measured', { count, mean: formatMs(meanMs), sigma: formatMs(deviationMs) });
  const assumed = t('gaps.assumed', { sigma: formatMs(suspicion.sigmaMs) });
  const title = t('gaps.title', { node });
  const figure = (): BarFigure => ({
    kind: 'bars',
    title,
    xTitle: t('gaps.x'),
    yTitle: t('gaps.y'),
    categories: bins.map(({ fromMs }) => String(Math.round(fromMs))),
    series: [
      { name: measured, values: bins.map((bin) => bin.count) },
      { name: assumed, values: bins.map(({ expected }) => expected), isReference: true },
    ],
  });
  return (
    <Savable title={title} figure={figure}>
      <figure role="img" aria-label={t('gaps.chart', { node, count })}>
        <ComposedChart
          width={width}
          height={160}
          data={bins}
          barCategoryGap={1}
          margin={{ right: 24 }}
          accessibilityLayer={false}
        >
          <XAxis
            dataKey="fromMs"
            tickFormatter={formatMs}
            minTickGap={60}
            stroke="var(--line-strong)"
            tick={AXIS_NUMBERS}
            tickLine={false}
          />
          <Bar dataKey="count" fill="var(--compute)" isAnimationActive={false} />
          <Line dataKey="expected" stroke="var(--unknown)" dot={false} isAnimationActive={false} />
        </ComposedChart>
        <figcaption className="legend">
          <span className="drawn" style={legendStyle('compute', '8px solid')}>
            {measured}
          </span>
          <span className="drawn" style={legendStyle('unknown')}>
            {assumed}
          </span>
        </figcaption>
      </figure>
    </Savable>
  );
}

/** The chart line is broken between samples that are further apart than this. */
const LINE_BREAK_MS = 1_500;
const SPAN = { from: 0, to: STRIP_SPAN_MS / 1_000 };

/** Chart of one node's suspicion level (φ) over the last minute, with the suspect and dead thresholds. */
function PhiChart({ node, parameters }: { node: string; parameters: DetectorParameters }) {
  const nowMs = useNowMs(1_000);
  const events = useEvents();
  const faults = useMemo(() => faultSpans(events), [events]);
  const { thresholdRoute, thresholdDead } = parameters;
  const routeLabel = t('heartbeats.phi-route');
  const deadLabel = t('heartbeats.phi-dead');
  const max = phiMax(thresholdRoute, thresholdDead);
  const fromMs = nowMs - STRIP_SPAN_MS;
  const samples = [...suspicionsOf(node)].filter(({ lastSeenMs }) => lastSeenMs >= fromMs);
  const valuesOf = (key: 'phiRoute' | 'phiDead') =>
    samples.map((sample, at) => {
      const sincePreviousMs = sample.lastSeenMs - (samples[at - 1]?.lastSeenMs ?? 0);
      return sincePreviousMs > LINE_BREAK_MS ? null : Math.min(max, sample[key]);
    });
  const limits =
    thresholdRoute === thresholdDead
      ? [{ value: thresholdDead, label: `${routeLabel} = ${deadLabel} = ${thresholdDead}` }]
      : [
          { value: thresholdRoute, label: `${routeLabel} ${thresholdRoute}` },
          { value: thresholdDead, label: `${deadLabel} ${thresholdDead}` },
        ];
  return (
    <>
      <TimeChart
        caption={
          <span className="legend">
            <span className="drawn" title={t('hint.phi-route')}>
              {routeLabel}
            </span>
            <span className="drawn" style={legendStyle('unknown')} title={t('hint.phi-dead')}>
              {deadLabel}
            </span>
            {t('phi.clamped', { max })}
          </span>
        }
        label={t('phi.chart', { node })}
        savedAs={{
          title: t('phi.title', { node }),
          subtitle: t('phi.clamped', { max }),
          yTitle: 'φ',
          epochS: fromMs / 1_000,
        }}
        height={150}
        span={SPAN}
        seconds={samples.map(({ lastSeenMs }) => (lastSeenMs - fromMs) / 1_000)}
        lines={[
          { name: deadLabel, colour: 'unknown', values: valuesOf('phiDead') },
          { name: routeLabel, colour: 'compute', values: valuesOf('phiRoute') },
        ]}
        limits={limits}
        marks={[]}
        axis="linear"
        format={String}
      />
      <FaultStrip spans={faults} from={fromMs} to={nowMs} left={GUTTER} right={RIGHT} />
    </>
  );
}
