/** Timeline of the last five minutes, below every page. Expands upward into the event list. */
import { Button } from '@mantine/core';
import { IconChevronDown, IconChevronUp } from 'virtual:icons';
import { useEffect, useMemo, useState, type MouseEvent } from 'react';
import { formatMs, formatRate } from '#core/shared/format.ts';
import { getClient } from '../../bridge.ts';
import { t } from '../../messages/i18n.ts';
import { useNowMs, windowNowMs } from '../../stores/clock-store.ts';
import { toggleEvents, useNavigation } from '../../stores/navigation-store.ts';
import { useSystemStartMs, useEvents } from '../../stores/cluster-store.ts';
import { overallLatency, useSampleGaps } from '../../stores/samples-store.ts';
import { selectNodes, selectRequest } from '../../stores/selection-store.ts';
import { Canvas } from '../../ui/Canvas.tsx';
import { legendStyle, type Colours } from '../../ui/canvas.ts';
import { formatClock } from '../../ui/format-clock.ts';
import { faultSpans, type FaultSpan } from '../../parts/fault-spans.ts';
import { timelineMarks } from '../../parts/describe-incident.ts';
import { EventList } from './EventList.tsx';
import { drawStrip, STRIP_MS, type TimelineMark } from './strip.ts';
import styles from './timeline.module.css';
import { axisStart, nearest } from '../../ui/time-scale.ts';

const REDRAW_EVERY_MS = 500;

export function Timeline() {
  const open = useNavigation(({ eventsOpen }) => eventsOpen);
  const events = useEvents();
  const marks = useMemo<TimelineMark[]>(() => timelineMarks(events), [events]);
  const faults = useMemo(() => faultSpans(events), [events]);
  useLatencyBackfill();
  return (
    <section className={styles['timeline']} aria-label={t('timeline.label')}>
      {open && <EventList />}
      <div className={styles['strip']}>
        <Legend />
        <Strip marks={marks} faults={faults} />
        <Button
          variant="subtle"
          color="gray"
          aria-expanded={open}
          rightSection={open ? <IconChevronDown size={14} /> : <IconChevronUp size={14} />}
          onClick={() => toggleEvents()}
        >
          {t('timeline.events')}
        </Button>
      </div>
    </section>
  );
}

/** Fetches the rate and latency history that this window has not seen: from before it opened, or from a gap. */
function useLatencyBackfill(): void {
  const sinceMs = useSystemStartMs();
  const gaps = useSampleGaps();
  useEffect(() => {
    if (sinceMs === null) return;
    const toMs = windowNowMs();
    const span = { fromMs: Math.max(sinceMs, toMs - STRIP_MS), toMs };
    getClient()
      .call('latency.history', { ...span, quantiles: [0.95], by: 'series', group: null })
      .then(({ stepMs, points }) =>
        overallLatency().backfill(
          points.map(({ atMs, count, values: [p95Ms = null] }) => ({
            startMs: atMs,
            perSecond: (count * 1_000) / stepMs,
            p95Ms,
          })),
        ),
      )
      // If the fetch fails, the timeline shows live data only.
      .catch(() => undefined);
  }, [sinceMs, gaps]);
}

function Legend() {
  const nowMs = useNowMs(1_000);
  const line = overallLatency().overall(nowMs - 8_000, nowMs);
  const newest = line.at(-1);
  return (
    <dl className="facts" style={{ width: 124 }}>
      <dt className="drawn">{t('timeline.rate')}</dt>
      <dd className="num">{typeof newest?.perSecond === 'number' ? formatRate(newest.perSecond) : '–'}</dd>
      <dt className="drawn" style={legendStyle('unknown')}>
        {t('elastic.p95')}
      </dt>
      <dd className="num">{newest?.p95Ms === null || !newest ? '–' : formatMs(newest.p95Ms)}</dd>
    </dl>
  );
}

function Strip({ marks, faults }: { marks: readonly TimelineMark[]; faults: readonly FaultSpan[] }) {
  const [hovered, setHovered] = useState<TimelineMark | null>(null);
  const nowMs = useNowMs(REDRAW_EVERY_MS);
  const sinceMs = useSystemStartMs();
  const fromMs = axisStart(nowMs, STRIP_MS, sinceMs);
  const draw = (canvas: HTMLCanvasElement, colours: Colours): void =>
    drawStrip(canvas, { fromMs, nowMs, marks, faults, points: overallLatency().overall(fromMs, nowMs), colours });
  const markAt = (event: MouseEvent<HTMLElement>): TimelineMark | null => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    const scale = { fromMs, toMs: nowMs, width };
    const index = nearest(
      scale,
      marks.map((mark) => mark.atMs),
      event.clientX - left,
      5,
    );
    return index === null ? null : (marks[index] ?? null);
  };
  const selectMark = (event: MouseEvent<HTMLElement>): void => {
    const description = markAt(event)?.description;
    if (description?.request) selectRequest(description.request);
    else if (description?.node) selectNodes([description.node]);
  };
  return (
    <div
      className={styles['canvasBox']}
      onMouseMove={(event) => setHovered(markAt(event))}
      onMouseLeave={() => setHovered(null)}
      onClick={selectMark}
    >
      <Canvas draw={draw} className={styles['canvas']} label={t('timeline.chart-label')} />
      {hovered && (
        <span className={styles['under']}>
          <span className="mono">{formatClock(hovered.atMs, true)}</span> {hovered.description.text}
        </span>
      )}
    </div>
  );
}
