/**
 * Shows the state of re-replication as a link to the Shards tab. The link stays visible after the repair has finished.
 */
import { IconChevronRight } from 'virtual:icons';
import { t } from '../../messages/i18n.ts';
import { useNowMs } from '../../stores/clock-store.ts';
import { useSystemStartMs, useCluster } from '../../stores/cluster-store.ts';
import { openPage, showRecordsTab } from '../../stores/navigation-store.ts';
import styles from './lanes.module.css';
import { repairStatusOf, type RepairStatus } from './repair-status.ts';
import { useParsed } from './use-parsed.ts';

/** Time that a new cluster may take to create its first replicas. No warning is shown during this time. */
const INITIAL_REPLICATION_MS = 30_000;

/** The current status, or null if there is nothing to report. */
export function useRepairStatus(): RepairStatus | null {
  const status = useParsed<RepairStatus | null>(useCluster((snapshot) => JSON.stringify(repairStatusOf(snapshot))));
  const hasLoss = useCluster(({ store }) => Object.values(store.short).some(({ loss }) => loss !== null));
  const isYoung = useNowMs(INITIAL_REPLICATION_MS / 6) - (useSystemStartMs() ?? 0) < INITIAL_REPLICATION_MS;
  const isInitial = isYoung && !hasLoss && (status?.phase === 'waiting' || status?.phase === 'transferring');
  return isInitial ? null : status;
}

function showShards(): void {
  showRecordsTab('shards');
  openPage('records');
}

export function RepairLink({ status }: { status: RepairStatus }) {
  const { phase, ...values } = status;
  return (
    <button
      type="button"
      className={styles['repair']}
      data-phase={phase}
      data-testid="repair-status"
      title={t('hint.shard')}
      onClick={showShards}
    >
      <span>{t(`topology.repair.${phase}`, values)}</span>
      <IconChevronRight size={14} />
      {status.phase === 'transferring' && (
        <i className={styles['progress']} style={{ width: `${(100 * status.done) / status.total}%` }} />
      )}
    </button>
  );
}
