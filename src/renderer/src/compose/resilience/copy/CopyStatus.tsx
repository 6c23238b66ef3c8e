/** The progress of opening or deleting a copy, and how that ended. */
import { Button, Loader } from '@mantine/core';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { useCluster, useProgress } from '../../../shared/stores/cluster-store.ts';
import { EmptyState } from '../../../shared/ui/layout.tsx';
import { t } from '../../messages/i18n.ts';
import { translate } from '../resilience-view.ts';
import { deleteCopy, useCopy, useHasCopy } from './copy-store.ts';

export function CopyProgress() {
  const { step, project } = useCopy((copy) => copy);
  const text = useProgress()?.text ?? '';
  const name = step === 'opening' ? 'opening' : 'closing';
  return (
    <EmptyState title={t(`resilience.on-copy.${name}`, { project })} text={t('resilience.on-copy.safe')}>
      <Loader size="sm" />
      <span className="mono dim">{text}</span>
      {step === 'opening' && <Button onClick={() => fireAndForget(deleteCopy())}>{t('action.cancel')}</Button>}
    </EmptyState>
  );
}

export function CopyOutcome() {
  const { outcome, project, failure } = useCopy((copy) => copy);
  const isOfOpenProject = useCluster((snapshot) => (snapshot.project?.name ?? project) === project);
  const isOpen = useHasCopy();
  if (!isOfOpenProject) return null;
  if (failure !== null)
    return (
      <div className="alert" role="alert">
        <strong>{failure.what}</strong> {failure.todo}
      </div>
    );
  return outcome.length === 0 || isOpen ? null : (
    <p className="alert" data-tone={outcome.at(-1)?.values?.['how'] === 'changed' ? 'retry' : 'ok'} role="status">
      {outcome.map((one) => `${translate(one)}.`).join(' ')}
    </p>
  );
}
