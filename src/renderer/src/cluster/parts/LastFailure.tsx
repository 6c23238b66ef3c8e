import { t } from '../messages/i18n.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';

/** Shows why the last start failed. The message stays until the next start begins. */
export function LastFailure() {
  const failure = useCluster((snapshot) => snapshot.startFailure);
  if (failure === null) return null;
  return (
    <div className="alert" role="alert" data-tone="error">
      <strong>{t('start.failed')}</strong> {failure.reason} {failure.todo}
    </div>
  );
}
