/** The options of the audit, which appear once a request writes. */
import { useEffect, useRef } from 'react';
import { t } from '../messages/i18n.ts';
import { TextArea } from '../../shared/ui/fields.tsx';
import { markHints, writesIn } from './audit-view.ts';
import { checkReads, ignoredText, setIgnored, setReads, useResilience } from './resilience-store.ts';
import styles from './resilience.module.css';

const INPUT = {
  classNames: { input: styles['requests'] ?? '', error: styles['error'] ?? '' },
  maxRows: 4,
  spellCheck: false,
  autoComplete: 'off',
};

export function AuditOptions({ requests }: { requests: string }) {
  const { reads, readsError } = useResilience((resilience) => resilience);
  const ignored = useResilience(ignoredText);
  const fields = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (readsError !== null) fields.current?.scrollIntoView({ block: 'center' });
  }, [readsError]);
  const writes = writesIn(requests);
  if (writes.length === 0 && reads === '' && readsError === null) return null;
  return (
    <div ref={fields} className={styles['audit']}>
      {markHints(writes).map((hint) => (
        <p key={hint} className="dotted" data-tone="retry">
          {hint}
        </p>
      ))}
      <TextArea
        {...INPUT}
        label={t('resilience.reads')}
        description={t('resilience.reads-hint')}
        placeholder="GET web:8000/orders?q={value}"
        value={reads}
        error={readsError}
        onChange={setReads}
        onBlur={checkReads}
      />
      <TextArea
        {...INPUT}
        label={t('resilience.ignored')}
        description={t('resilience.ignored-hint')}
        placeholder="db: events"
        value={ignored}
        onChange={setIgnored}
      />
    </div>
  );
}
