/** Toggle buttons for the displayed percentiles, coloured like their chart lines. */
import { quantileName } from '#core/shared/load/plan-text.ts';
import { REPORT_TEXTS } from '#core/shared/load/report-texts.ts';
import { t } from '../messages/i18n.ts';
import { legendStyle, type Colour } from '../ui/canvas.ts';

type Props = { chosen: ReadonlySet<number>; choose: (chosen: ReadonlySet<number>) => void };

export function QuantileButtons({ chosen, choose }: Props) {
  const offered = [...new Set([...QUANTILES.map(({ q }) => q), ...chosen])].sort((a, b) => a - b);
  return (
    <span className="row" role="group" aria-label={t('latency.percentiles')}>
      {offered.map((q) => (
        <button
          key={q}
          type="button"
          className="chip drawn"
          style={legendStyle(colourOf(q))}
          aria-pressed={chosen.has(q)}
          onClick={() => choose(chosen.symmetricDifference(new Set([q])))}
        >
          {quantileLabel(q)}
        </button>
      ))}
    </span>
  );
}

export const QUANTILES: readonly { q: number; colour: Colour }[] = [
  { q: 0.5, colour: 'compute' },
  { q: 0.9, colour: 'storage' },
  { q: 0.95, colour: 'unknown' },
  { q: 0.99, colour: 'retry' },
  { q: 0.999, colour: 'text' },
  { q: 1, colour: 'dim' },
];

export const colourOf = (q: number): Colour => QUANTILES.find((entry) => entry.q === q)?.colour ?? 'ok';

/** Display name of a percentile. */
export const quantileLabel = (q: number): string => (q === 1 ? t(REPORT_TEXTS.max) : quantileName(q));
