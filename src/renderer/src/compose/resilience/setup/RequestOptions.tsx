/** How the requests are sent, and how their writes are compared. */
import { t } from '../../messages/i18n.ts';
import { inputText, useResilience } from '../resilience-store.ts';
import { Input } from './Input.tsx';
import styles from './setup.module.css';

const EXAMPLES = { rate: '30/min', expect: 'Thank you', ignored: 'db: events' };

export function RequestOptions({ hasWrites }: { hasWrites: boolean }) {
  const state = useResilience((resilience) => resilience);
  // An option that has an effect or an error is never hidden.
  const names = (['rate', 'expect', 'ignored'] as const).filter(
    (name) => name === 'rate' || hasWrites || inputText(state, name) !== '' || state.errors[name] !== undefined,
  );
  return (
    <div className={styles['fields']}>
      {names.map((name) => (
        <Input
          key={name}
          name={name}
          label={t(`resilience.${name}`)}
          description={t(`resilience.${name}-hint`)}
          placeholder={EXAMPLES[name]}
        />
      ))}
    </div>
  );
}
