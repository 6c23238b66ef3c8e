/** The content of a check's cell, in the tables of writes, connections and services. */
import { IconAlertTriangle, IconCircleCheck, IconCircleDashed, IconMinus, IconSearch } from 'virtual:icons';
import type { CellState } from '#core/compose/resilience/claims/cell.ts';
import type { Icon } from '../../shared/ui/drawn-icon.tsx';
import { t, type MessageKey } from '../messages/i18n.ts';
import styles from './resilience.module.css';

type Look = { Sign: Icon; tone: string; name: MessageKey };

/** Requests may be slower, or fail cleanly, while a dependency is down. That is no weak spot. */
const PASSED: Look = { Sign: IconCircleCheck, tone: 'ok', name: 'resilience.state.passed' };
const LOOKS: Record<CellState | 'review' | 'unconfirmed' | 'none', Look> = {
  fine: PASSED,
  slower: PASSED,
  broken: PASSED,
  review: { Sign: IconSearch, tone: 'retry', name: 'resilience.state.review' },
  weak: { Sign: IconAlertTriangle, tone: 'error', name: 'resilience.state.weak' },
  unclear: { Sign: IconCircleDashed, tone: 'unknown', name: 'resilience.state.unclear' },
  unconfirmed: { Sign: IconCircleDashed, tone: 'unknown', name: 'resilience.state.unconfirmed' },
  none: { Sign: IconMinus, tone: 'dim', name: 'resilience.inapplicable' },
};

type Props = { state: keyof typeof LOOKS; said: string[]; isEarlier: boolean; isOpen: boolean; onClick(): void };

export function CellButton({ state, said, isEarlier, isOpen, onClick }: Props) {
  const { Sign, tone, name } = LOOKS[state];
  return (
    <button type="button" className={styles['cell']} aria-expanded={isOpen} title={said.join('\n')} onClick={onClick}>
      <span className="outcome" data-tone={isEarlier ? 'dim' : tone}>
        <Sign size={16} />
      </span>
      <span className={isEarlier || state === 'none' ? 'dim' : undefined}>
        {t(name)} <span className={styles['detail']}>{isEarlier ? t('resilience.earlier.cell') : said[0]}</span>
      </span>
    </button>
  );
}

export const NoResult = ({ text }: { text: MessageKey }) => (
  <span className={`${text === 'resilience.testing' ? 'dotted' : 'dim'} ${styles['untested']}`}>{t(text)}</span>
);
