/** Marks a service in the graph that has weak spots, and leads to them. */
import { useEffect, type MouseEvent } from 'react';
import { t } from '../messages/i18n.ts';
import { openPage } from '../../shared/stores/navigation-store.ts';
import { followResilience, setTab, useProjectState } from './resilience-store.ts';
import { translate } from './resilience-view.ts';
import { openFindings } from './results-view.ts';
import styles from './resilience.module.css';

function showFindings(event: MouseEvent): void {
  // The graph would also select the node and open its inspector.
  event.stopPropagation();
  setTab('test');
  openPage('resilience');
}

export function WeakSpotBadge({ service }: { service: string }) {
  useEffect(followResilience, []);
  const report = useProjectState()?.report;
  const own = openFindings(report ?? null).filter(
    ({ isToReview, weaknesses, writes }) =>
      !isToReview && (writes ? [writes] : weaknesses).some(({ edge }) => edge.from === service),
  );
  if (own.length === 0) return null;
  return (
    <button
      type="button"
      className={styles['badge']}
      title={own.map(({ title }) => translate(title)).join('\n')}
      onClick={showFindings}
    >
      <span className="visually-hidden">{service}: </span>
      {t('resilience.weak-spots', { count: own.length })}
    </button>
  );
}
