/** The time axis of a saved chart. */
import type { LineFigure } from '#core/shared/chart/figure.ts';
import { REPORT_TEXTS } from '#core/shared/load/report-texts.ts';
import { t } from '../messages/i18n.ts';
import type { PlotMark } from './plot.ts';

/** `epochS` is the wall-clock time of a chart's second 0. Without it, the seconds are those of a load test. */
export type SavedAs = { title: string; subtitle?: string; epochS?: number };

export function timeAxisOf(
  { title, subtitle, epochS }: SavedAs,
  seconds: readonly number[],
  marks: readonly PlotMark[],
): Pick<LineFigure, 'title' | 'subtitle' | 'x' | 'xScale' | 'xTitle'> & Required<Pick<LineFigure, 'marks'>> {
  const x = seconds.map((second) => second + (epochS ?? 0));
  const day = new Date(1_000 * (x[0] ?? 0)).toLocaleDateString(document.documentElement.lang, { dateStyle: 'medium' });
  return {
    title,
    subtitle,
    x,
    xScale: epochS === undefined ? 'linear' : 'clock',
    xTitle: epochS === undefined ? t(REPORT_TEXTS['run-time']) : t('chart.time', { day }),
    marks: marks.map(({ second, label = '', savedLabel = label }) => ({
      x: second + (epochS ?? 0),
      label: savedLabel,
    })),
  };
}
