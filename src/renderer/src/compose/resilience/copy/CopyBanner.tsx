/** States on every page that it shows a copy of the project, and offers to delete it. */
import { Button } from '@mantine/core';
import { useRunningTest } from '../../../shared/parts/RunningTest.tsx';
import { useCluster } from '../../../shared/stores/cluster-store.ts';
import { t } from '../../messages/i18n.ts';
import { useLearning } from '../learning-store.ts';
import { deleteCopy, isSwitching, useCopy, useHasCopy } from './copy-store.ts';
import { onceTabsAreClosed } from './LentPorts.tsx';

export function CopyBanner() {
  const project = useCluster((snapshot) => snapshot.project?.name ?? '');
  const [isOpen, isBusy, test] = [useHasCopy(), useCopy(isSwitching), useRunningTest()];
  const phase = useLearning()?.phase ?? 'idle';
  if (!isOpen || isBusy) return null;
  return (
    <div className="banner between" data-tone="asked">
      <span>{t('resilience.on-copy.open', { project, phase })}</span>
      <Button
        disabled={test !== undefined}
        title={t('resilience.on-copy.delete-hint')}
        onClick={() => onceTabsAreClosed(deleteCopy)}
      >
        {t('resilience.on-copy.delete')}
      </Button>
    </div>
  );
}
