import { describeReported } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';

/** Shows why the last start failed. The message stays until the next start begins. */
export function LastFailure() {
  const failure = useCluster((snapshot) => snapshot.startFailure);
  if (failure === null) return null;
  const { what, todo } = describeReported({ ...failure, error: failure.reason });
  return (
    <div className="alert" role="alert" data-tone="error">
      <strong>{t('start.failed')}</strong> {what} {todo}
    </div>
  );
}
