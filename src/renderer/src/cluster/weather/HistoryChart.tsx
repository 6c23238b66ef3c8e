/** Chart of the stored temperatures of the cities that the user selected for comparison. */
import { formatClock, formatDay } from '../../shared/ui/format-clock.ts';
import { useElementSize } from '@mantine/hooks';
import { CartesianGrid, Line, LineChart, Tooltip, XAxis, YAxis } from 'recharts';
import type { WeatherPoint } from '#protocol/weather-record.ts';
import type { WeatherSeen } from '#contract/weather-schema.ts';
import type { LineFigure } from '#core/shared/chart/figure.ts';
import { fixed } from '#core/shared/format.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { shortName } from './place-labels.ts';
import { useHistories } from './use-stored-weather.ts';
import { useWeather } from './weather-store.ts';
import { legendStyle } from '../../shared/ui/canvas.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { Savable } from '../../shared/ui/Savable.tsx';
import { timeAxisOf } from '../../shared/ui/time-figure.ts';
import { chartRows, columnOf, shownCount } from './chart-rows.ts';

/** Line styles, one per compared city in order. `border` is the CSS border that draws the same style in the legend. */
const LINE_STYLES = [
  { colour: 'accent', dash: '0', border: '2px solid' },
  { colour: 'retry', dash: '6 3', border: '2px dashed' },
  { colour: 'ok', dash: '2 3', border: '2px dotted' },
  { colour: 'unknown', dash: '9 3 2 3', border: '4px double' },
] as const;
const lineStyleOf = (at: number) => LINE_STYLES[at % LINE_STYLES.length] ?? LINE_STYLES[0];

const DAY_MS = 86_400_000;
/** Tick labels include seconds if the chart's time range is no longer than this. */
const SECONDS_SHOWN_BELOW_MS = 600_000;
const AXIS = { stroke: 'var(--dim)', tick: { fill: 'var(--dim)', fontSize: 12 }, tickLine: false } as const;
const TOOLTIP = {
  separator: ' ',
  contentStyle: { background: 'var(--raised)', border: '1px solid var(--line-strong)', borderRadius: 6, fontSize: 12 },
  labelStyle: { color: 'var(--dim)' },
  cursor: { stroke: 'var(--line-strong)' },
  itemStyle: { color: 'var(--text)', padding: 0 },
  isAnimationActive: false,
} as const;

export function HistoryChart({ seen, compared }: { seen: readonly WeatherSeen[]; compared: readonly string[] }) {
  const { value: histories, error: failed } = useHistories(compared);
  const unit = useWeather((state) => state.unit);
  const names = compared.map((slug) => {
    const place = seen.find((city) => city.slug === slug);
    return place === undefined ? slug : shortName(place, seen);
  });
  const charted = compared.flatMap((slug) => histories?.get(slug) ?? []);
  const stored = charted.reduce((sum, history) => sum + history.stored, 0);
  const source = charted[0]?.servedFrom ?? 'records';
  const hasDemoData = charted.some((history) => history.points.some(({ source }) => source === 'demo'));
  const points = new Map(compared.map((slug) => [slug, histories?.get(slug)?.points ?? []]));
  return (
    <Section title={t('weather.history')} aside={<Legend names={names} />}>
      {failed !== null && (
        <p className="pad dim small" role="alert">
          {t('weather.history-failed')} {describeFailure(failed).what}
        </p>
      )}
      {compared.length === 0 && <p className="pad dim small">{t('weather.history-none')}</p>}
      {stored > 0 && (
        <>
          <Savable title={t('weather.history')} figure={() => figureOf({ points, names }, unit, hasDemoData)}>
            <Lines points={points} names={names} />
          </Savable>
          <p className="pad dim small" data-testid="history-from">
            {t('weather.history-from', { shown: shownCount(Object.fromEntries(points)), stored, source })}{' '}
            {hasDemoData && t('weather.history-demo')}
          </p>
        </>
      )}
    </Section>
  );
}

function Legend({ names }: { names: readonly string[] }) {
  return (
    <span className="legend">
      {names.map((name, at) => (
        <span key={at} className="drawn" style={legendStyle(lineStyleOf(at).colour, lineStyleOf(at).border)}>
          {name}
        </span>
      ))}
    </span>
  );
}

type LinesProps = { points: ReadonlyMap<string, readonly WeatherPoint[]>; names: readonly string[] };

function figureOf(
  { points, names }: LinesProps,
  unit: Parameters<typeof chartRows>[1],
  hasDemoData: boolean,
): LineFigure {
  const rows = chartRows(Object.fromEntries(points), unit);
  const savedAs = {
    title: t('weather.history'),
    epochS: 0,
    ...(hasDemoData && { subtitle: t('weather.history-demo') }),
  };
  const series = [...points.keys()].map((slug, at) => ({
    name: names[at] ?? slug,
    values: rows.map((row) => row[columnOf(slug)] ?? null),
    spansGaps: true,
  }));
  const seconds = rows.map((row) => (row['atMs'] ?? 0) / 1_000);
  return {
    ...timeAxisOf(savedAs, seconds, []),
    kind: 'lines',
    yTitle: t('weather.history-axis', { unit }),
    yScale: 'fitted',
    series,
  };
}

function Lines({ points, names }: LinesProps) {
  const { ref, width } = useElementSize();
  const unit = useWeather((state) => state.unit);
  const rows = chartRows(Object.fromEntries(points), unit);
  const spanMs = (rows.at(-1)?.['atMs'] ?? 0) - (rows[0]?.['atMs'] ?? 0);
  const tick = (atMs: number): string =>
    `${spanMs > DAY_MS ? `${formatDay(atMs)} ` : ''}${formatClock(atMs).slice(0, spanMs > SECONDS_SHOWN_BELOW_MS ? 5 : 8)}`;
  return (
    <div ref={ref} className="pad" role="img" aria-label={t('weather.history-label', { cities: names.join(', ') })}>
      {width > 0 && (
        <LineChart width={width} height={220} data={rows} margin={{ top: 8, right: 36, bottom: 0, left: 4 }}>
          <CartesianGrid stroke="var(--line)" vertical={false} />
          <XAxis
            {...AXIS}
            dataKey="atMs"
            type="number"
            scale="time"
            domain={['dataMin', 'dataMax']}
            tickFormatter={tick}
            minTickGap={56}
          />
          <YAxis {...AXIS} width={52} unit={`°${unit}`} domain={['auto', 'auto']} tickCount={5} />
          <Tooltip
            {...TOOLTIP}
            labelFormatter={(atMs) => `${formatDay(Number(atMs))} ${formatClock(Number(atMs))}`}
            formatter={(value) => `${fixed(Number(value), 1)} °${unit}`}
          />
          {[...points].map(([slug, { length }], at) => (
            <Line
              key={slug}
              dataKey={columnOf(slug)}
              name={names[at] ?? slug}
              type="linear"
              stroke={`var(--${lineStyleOf(at).colour})`}
              strokeDasharray={lineStyleOf(at).dash}
              strokeWidth={1.75}
              dot={length < 30 ? { r: 2.5, strokeDasharray: '0' } : false}
              isAnimationActive={false}
              connectNulls
            />
          ))}
        </LineChart>
      )}
    </div>
  );
}
