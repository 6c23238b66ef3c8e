/** The values of a run at the charts' cursor. */
import { formatCount, formatMs } from '#core/shared/format.ts';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { secondAt, type LoadPoint } from '#core/shared/load/load-series.ts';
import { t } from '../../messages/i18n.ts';
import { describeEvent } from '../../parts/describe-event.ts';
import { describeFault } from '../../parts/describe-fault.ts';
import { faultsAt, type FaultSpan } from '../../parts/fault-spans.ts';
import { quantileLabel, QUANTILES } from '../../parts/QuantileButtons.tsx';
import { ReadoutLine, ReadoutValue as Value } from '../../ui/Readout.tsx';
import { translateReport } from './export-run.ts';

type ReadoutProps = {
  run: LoadRun;
  points: LoadPoint[];
  faults: readonly FaultSpan[];
  cursor: number | null;
  chosen: ReadonlySet<number>;
  basis: 'intended' | 'service' | 'both';
};

/** The readout lists events within this many seconds of the cursor. */
const CURSOR_RADIUS_S = 1;

/** Converts a second of the run to a wall-clock timestamp in ms. */
function wallClockOf({ seconds }: LoadRun, second: number): number {
  const row = seconds.findLast((entry) => entry.second <= second);
  return row === undefined ? 0 : row.atMs + (second - row.second) * 1_000;
}

/** Text line that shows the request counts, latencies, faults and events at the chart cursor. */
export function Readout({ run, points, faults, cursor, chosen, basis }: ReadoutProps) {
  const point = cursor === null ? undefined : points.findLast((entry) => entry.second <= cursor);
  if (cursor === null || point === undefined) return <ReadoutLine>{t('load.cursor-none')}</ReadoutLine>;
  const field = basis === 'service' ? 'service' : 'intended';
  const nearMarks = run.marks.filter((mark) => Math.abs(secondAt(run.seconds, mark.atMs) - cursor) <= CURSOR_RADIUS_S);
  const labels = [
    ...faultsAt(faults, wallClockOf(run, cursor)).map(({ spec }) => describeFault(spec)),
    ...nearMarks.flatMap((mark) => describeEvent(mark, run.marks)?.text ?? []),
  ];
  return (
    <ReadoutLine>
      <strong>{t('load.cursor', { at: point.second })}</strong>
      <Value name={translateReport('offered')} value={formatCount(point.offered)} />
      <Value name={translateReport('ok')} value={formatCount(point.ok)} />
      <Value name={translateReport('failed')} value={formatCount(point.errors + point.notSent)} />
      {QUANTILES.map(({ q }, index) => {
        const value = point[field][index];
        if (!chosen.has(q)) return null;
        return <Value key={q} name={quantileLabel(q)} value={formatMs(value)} />;
      })}
      {labels.length > 0 && <em>{labels.join(' · ')}</em>}
    </ReadoutLine>
  );
}
