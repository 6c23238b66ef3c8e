/** The parts of the steps that belong to a test on a copy. */
import { Button, Checkbox, Loader } from '@mantine/core';
import type { LearningState } from '#contract/learning-schema.ts';
import type { SeenWrite } from '#contract/sandbox-schema.ts';
import { callPanel } from '../../../shared/actions.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { Table } from '../../../shared/ui/Table.tsx';
import { t } from '../../messages/i18n.ts';
import { startLearning } from '../learning-store.ts';
import { useResilience } from '../resilience-store.ts';
import { Capturing } from '../setup/LearnedRequests.tsx';
import { translate } from '../resilience-view.ts';
import { choose, prepareCopy, useCopy, useHasCopy } from './copy-store.ts';
import { onceTabsAreClosed } from './LentPorts.tsx';
import type { PlanSentences } from './use-copy-plan.ts';

async function learnOnCopy(): Promise<void> {
  if (await prepareCopy()) startLearning();
}

type Props = { plan: PlanSentences | null; learning: LearningState; isNext: boolean };

export function CopyControls({ plan, learning, isNext }: Props) {
  const [isOpen, lacking] = [useHasCopy(), useResilience((resilience) => resilience.lacking)];
  const hasWrites = useCopy(({ seen }) => seen.length > 0);
  if (plan === null)
    return (
      <span className="row dim" role="status">
        <Loader size="xs" /> {t('resilience.on-copy.planning')}
      </span>
    );
  if (plan.refusals.length > 0)
    return (
      <p className="alert" data-tone="retry" role="alert">
        <strong>{t('resilience.on-copy.refused')}</strong> {plan.refusals.join(' ')}
      </p>
    );
  return (
    <>
      {plan.notes.length > 0 && <p>{plan.notes.join(' ')}</p>}
      {!isOpen && <Choices losses={plan.losses} />}
      {lacking.length > 0 && (
        <p className="dotted" data-tone="retry" role="status">
          {t('resilience.on-copy.lacking', { names: lacking.join(', ') })}
        </p>
      )}
      {learning.notes
        .filter(({ text }) => text === 'resilience.copy.blocked')
        .map(translate)
        .map((note) => (
          <p key={note} className="dotted" data-tone="retry">
            {note}.
          </p>
        ))}
      {learning.phase === 'idle' ? (
        <div className="row">
          <Button
            variant={isNext ? 'filled' : 'default'}
            disabled={!plan.isAccepted}
            onClick={() => fireAndForget(learnOnCopy())}
          >
            {t(isOpen ? 'resilience.on-copy.again' : 'resilience.on-copy.start')}
          </Button>
          {isOpen && hasWrites && <span className="dim">{t('resilience.on-copy.forgets')}</span>}
        </div>
      ) : (
        <Capturing state={learning}>
          <Button onClick={() => onceTabsAreClosed(() => callPanel('learning.end', undefined))}>
            {translate({ text: 'resilience.learn.done' })}
          </Button>
        </Capturing>
      )}
    </>
  );
}

function Choices({ losses }: { losses: readonly string[] }) {
  const { allowsOutside = false, acceptsLoss = false } = useCopy(({ choices }) => choices);
  return (
    <>
      {losses.length > 0 && (
        <div className="alert stack" data-tone="retry" role="alert">
          {losses.join(' ')}
          <Checkbox
            label={t('resilience.on-copy.accept-loss')}
            checked={acceptsLoss}
            onChange={() => choose({ acceptsLoss: !acceptsLoss })}
          />
        </div>
      )}
      <Checkbox
        label={t('resilience.on-copy.allow-outside')}
        checked={allowsOutside}
        onChange={() => choose({ allowsOutside: !allowsOutside })}
      />
    </>
  );
}

export function SeenWrites({ seen, pasted }: { seen: readonly SeenWrite[]; pasted: readonly string[] }) {
  const rows = [
    ...seen.map(({ label, changed }) => ({ label, text: changed.join(', ') || '–' })),
    ...pasted
      .filter((label) => !seen.some((write) => write.label === label))
      .map((label) => ({ label, text: t('resilience.on-copy.unsent') })),
  ];
  if (rows.length === 0) return <p className="dim">{t('resilience.on-copy.no-writes')}</p>;
  return (
    <Table
      label={t('resilience.writes')}
      isPlain
      rows={rows}
      keyOf={({ label, text }) => label + text}
      columns={[
        { title: t('resilience.writes.one'), mono: true, cell: ({ label }) => label },
        { title: t('resilience.writes.changes'), wide: true, cell: ({ text }) => text },
      ]}
    />
  );
}
