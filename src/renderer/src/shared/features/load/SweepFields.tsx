/** The form's row for a sweep, and the progress of one that runs. */
import { Progress, Select } from '@mantine/core';
import { useMemo } from 'react';
import { stepName } from '#core/shared/sweep/sweep.ts';
import { t } from '../../messages/i18n.ts';
import { StopTest } from '../../parts/RunningTest.tsx';
import { useCluster, useHasCluster } from '../../stores/cluster-store.ts';
import { TextBox } from '../../ui/fields.tsx';
import type { Draft } from './draft.ts';
import { loadStore, changeDraft, useLoad } from './load-store.ts';
import { exampleValues, sweepChoices, withSweep, type SweepProblem } from './sweep-draft.ts';

export function SweepFields({ draft, problem }: { draft: Draft; problem: SweepProblem | null }) {
  const [nodes, project, hasCluster] = [
    useCluster((snapshot) => snapshot.nodes),
    useCluster((snapshot) => snapshot.project),
    useHasCluster(),
  ];
  const choices = useMemo(() => sweepChoices(hasCluster ? nodes : [], project !== null), [nodes, project, hasCluster]);
  const isService = (name: string): boolean => project !== null && name !== 'rate';
  const labelOf = (name: string): string =>
    isService(name) ? name : t(`sweep.choice.${name as 'workers' | 'policy' | 'rate'}`);
  const data = [
    { value: '', label: t('sweep.once') },
    ...choices.map((name) => ({ value: name, label: labelOf(name) })),
  ];
  return (
    <div className="form">
      <Select
        label={t('sweep.repeat')}
        data={data}
        value={draft.sweep}
        placeholder={draft.sweep}
        onChange={(name) => name !== null && loadStore.setState({ draft: withSweep(draft, name) })}
      />
      {draft.sweep !== '' && (
        <TextBox
          label={t('sweep.values')}
          value={draft.sweepValues}
          error={problem && t(`sweep.wrong.${problem}`, { example: exampleValues(draft.sweep) })}
          onChange={(sweepValues) => changeDraft({ sweepValues })}
        />
      )}
    </div>
  );
}

export function SweepProgress() {
  const state = useLoad(({ sweep }) => sweep);
  const isShown = useLoad(({ ticked, comparing }) => state?.runs.every((run) => comparing && ticked.has(run)));
  if (state === null) return null;
  const { sweep, phase, index, failure } = state;
  if (phase === 'over')
    return failure === null || !isShown ? null : (
      <div className="alert" data-tone="error" role="alert">
        <strong>{t('sweep.failed')}</strong>
        <p lang="en">{failure}</p>
      </div>
    );
  const count = sweep.values.length;
  const text = t(`sweep.${phase}`, { number: index + 1, count, step: stepName(state), name: sweep.name });
  return (
    <div className="row wide-gap" role="status">
      <strong>{text}</strong>
      <Progress flex={1} aria-label={text} value={phase === 'restoring' ? 100 : (100 * index) / count} />
      <StopTest test="sweep" disabled={phase === 'restoring'} />
    </div>
  );
}
