/** Draws a frame around each replicated store, with its leader. Clicking the title selects all members. */
import { IconAlertTriangle } from 'virtual:icons';
import { roleTerm, type ReplicatedStore } from '#core/shared/state/replicated-store.ts';
import { t } from '../../messages/i18n.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { selectNodes } from '../../stores/selection-store.ts';
import { STORE_TITLE_HEIGHT, type StoreFrame } from './layout.ts';
import styles from './nodes.module.css';

/** Describes a store's leadership as text, with a warning or error tone unless there is exactly one leader. */
export function describeLeadership({ system, leaders }: ReplicatedStore): { text: string; tone?: 'retry' | 'error' } {
  const role = roleTerm(system, 'leader');
  const [leader] = leaders;
  if (leader === undefined) return { text: t('store.no-leader', { role }), tone: 'retry' };
  if (leaders.length > 1) return { text: t('store.split-brain', { count: leaders.length }), tone: 'error' };
  return { text: t('store.leader', { leader }) };
}

/**
 * Returns a store's title. Includes the failover manager only if that is a separate program, as in "Redis + Sentinel".
 */
const titleOf = ({ system, product, manager }: ReplicatedStore): string =>
  manager !== undefined && (system === 'redis' || system === 'postgres') ? `${product} + ${manager}` : product;

export function StoreFrames({ frames }: { frames: readonly StoreFrame[] }) {
  const stores = useCluster((snapshot) => snapshot.replicatedStores);
  return frames.map(({ store: id, box: { left, right, top, bottom } }) => {
    const store = stores?.find((candidate) => candidate.id === id);
    if (store === undefined) return null;
    const { text, tone } = describeLeadership(store);
    return (
      <div
        key={id}
        className={styles['store']}
        data-tone={tone}
        style={{ transform: `translate(${left}px, ${top}px)`, width: right - left, height: bottom - top }}
      >
        <button
          type="button"
          className="nopan"
          style={{ height: STORE_TITLE_HEIGHT }}
          title={t('store.select-members')}
          onClick={() => selectNodes(store.members.map(({ node }) => node))}
        >
          <strong>{titleOf(store)}</strong> {tone !== undefined && <IconAlertTriangle size={14} />}
          <span data-testid="store-leadership" title={text}>
            {text}
          </span>
        </button>
      </div>
    );
  });
}
