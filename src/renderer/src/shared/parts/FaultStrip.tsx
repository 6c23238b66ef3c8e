/** Draws faults as bars under a chart, on the same time axis. */
import { t } from '../messages/i18n.ts';
import { formatClock } from '../ui/format-clock.ts';
import { describeFault } from './describe-fault.ts';
import { rowsOf, type FaultSpan } from './fault-spans.ts';
import styles from './faults.module.css';

const ROW_HEIGHT = 6;

type Props = {
  spans: readonly FaultSpan[];
  /** The chart's range, in its axis units. */
  from: number;
  to: number;
  /** Maps a timestamp to axis units. By default the axis is wall-clock ms. */
  place?: (atMs: number) => number;
  cursor?: number | null;
  /** Margins of the chart, in pixels. */
  left?: number;
  right?: number;
  /** Caption rendered above the fault bars. */
  caption?: React.ReactNode;
};

/** Draws one bar per fault that overlaps the chart's range. Renders nothing if there is none. */
export function FaultStrip(props: Props) {
  const { spans, from, to, place = (atMs: number) => atMs, cursor = null, left = 0, right = 0, caption } = props;
  const startOf = (span: FaultSpan): number => place(span.fromMs);
  const endOf = (span: FaultSpan): number => (span.toMs === null ? to : place(span.toMs));
  const visible = spans.filter((span) => startOf(span) < to && endOf(span) > from);
  if (visible.length === 0) return null;
  const percent = (at: number): number => 100 * Math.min(1, Math.max(0, (at - from) / (to - from)));
  const rows = rowsOf(visible);
  return (
    <>
      {caption}
      <div
        className={styles['strip']}
        style={{ marginLeft: left, marginRight: right, height: rows.length * ROW_HEIGHT }}
        role="list"
        aria-label={t('faults.strip')}
      >
        {rows.flatMap((row, at) =>
          row.map((span) => {
            const [start, end] = [percent(startOf(span)), percent(endOf(span))];
            const text = `${formatClock(span.fromMs)} ${describeFault(span.spec)}`;
            return (
              <span
                key={span.fault}
                role="listitem"
                aria-label={text}
                title={text}
                className={styles['span']}
                style={{ left: `${start}%`, width: `${end - start}%`, top: at * ROW_HEIGHT }}
              />
            );
          }),
        )}
        {cursor !== null && <i className={styles['cursor']} style={{ left: `${percent(cursor)}%` }} />}
      </div>
    </>
  );
}
