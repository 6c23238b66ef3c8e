/** The calls of a write in their order, each marked by what cutting it did. */
import { IconAlertTriangle, IconCircleCheck, IconMinus } from 'virtual:icons';
import { edgeText } from '#core/compose/resilience/edge.ts';
import type { StripCall, WriteStrip } from '#core/compose/resilience/logs/circumstances.ts';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';
import styles from './findings.module.css';

/** Most calls of a long write are not cut, so theirs is the narrowest sign. */
const Tick = () => <i className={styles['tick']} />;

const SIGNS = { unsafe: IconAlertTriangle, fails: IconMinus, harmless: IconCircleCheck, uncut: Tick };
const RESULTS = ['unsafe', 'fails', 'harmless', 'uncut'] as const;
/** In a longer strip, only the unsafe calls and the commits show their names. */
const NAMED_CALLS_MAX = 8;

export function describeCut({ result, kind, count, total }: StripCall): string {
  const outcome = kind ? translate({ text: `resilience.title.${kind}` }) : t(`resilience.strip.${result}`);
  return result === 'uncut' ? outcome : t('resilience.strip.count', { outcome, count, total });
}

type Props = { strip: WriteStrip; selected: number | null; onSelect: (index: number) => void };

export function CallStrip({ strip, selected, onSelect }: Props) {
  const { request, calls } = strip;
  const title = t('resilience.strip', { request, edge: edgeText(strip) });
  const isNamed = ({ name, result }: StripCall): boolean =>
    calls.length <= NAMED_CALLS_MAX || result === 'unsafe' || name.startsWith('COMMIT');
  return (
    <div role="group" aria-label={title}>
      <div className={styles['strip']}>
        {[...calls.entries()].map(([index, call]) => {
          const [Sign, label] = [SIGNS[call.result], `${call.name}: ${describeCut(call)}`];
          return (
            <button
              key={index}
              type="button"
              data-result={call.result}
              title={label}
              aria-label={label}
              aria-pressed={index === selected}
              disabled={call.steps.length === 0}
              onClick={() => onSelect(index)}
            >
              <Sign size={14} />
              {isNamed(call) && <span className="mono">{call.name}</span>}
            </button>
          );
        })}
      </div>
      <p className={`legend ${styles['key']}`}>
        {title}
        {RESULTS.filter((result) => calls.some((call) => call.result === result)).map((result) => {
          const Sign = SIGNS[result];
          return (
            <span key={result} data-result={result}>
              <Sign size={14} /> {t(`resilience.strip.${result}`)}
            </span>
          );
        })}
      </p>
    </div>
  );
}
