import { useEffect, useState } from 'react';
import { toOrreryError } from '#protocol/errors.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { getClient } from '../../../shared/bridge.ts';
import { describeFailure } from '../../../shared/messages/describe-error.ts';
import { useCluster, useProgress } from '../../../shared/stores/cluster-store.ts';
import { translate } from '../resilience-view.ts';
import { appOf, copyRequest, typedApp, useCopy, useHasCopy } from './copy-store.ts';

/** Whole sentences: what a copy would interrupt and lose, and why there can be none. */
type Sentences = Record<'notes' | 'losses' | 'refusals', string[]>;
export type PlanSentences = Sentences & { isAccepted: boolean };

const NONE: Sentences = { notes: [], losses: [], refusals: [] };

const sentences = (messages: readonly ResilienceMessage[]): string[] => [
  ...new Set(messages.map((one) => `${translate(one)}.`)),
];

/** Null until it is known. No copy may be opened before then, because stopping the original can lose data. */
export function useCopyPlan(isWanted: boolean): PlanSentences | null {
  const name = useCluster(({ phase, project }) => (phase === 'running' ? project?.name : undefined));
  const [isOpen, isOpening] = [useHasCopy(), useProgress()?.step === 'opening'];
  const [plan, setPlan] = useState<Sentences | null>(null);
  const acceptsLoss = useCopy(({ choices }) => choices.acceptsLoss === true);
  const app = appOf(useCopy((copy) => typedApp(name ?? '', copy)));
  // The plan depends on these, and not on each letter of a command.
  const [port, commandCount] = [app?.port, app?.commands.length];
  useEffect(() => {
    if (!isWanted || isOpen || isOpening || name === undefined) return undefined;
    const leaving = new AbortController();
    getClient()
      .call('copy.plan', copyRequest(name), { signal: leaving.signal })
      .then(({ notes, losses, refusals }) =>
        setPlan({ notes: sentences(notes), losses: sentences(losses), refusals: sentences(refusals) }),
      )
      .catch((error: unknown) => {
        if (!leaving.signal.aborted)
          setPlan({ ...NONE, refusals: [describeFailure(toOrreryError(error, 'Orrery')).what] });
      });
    return () => leaving.abort();
  }, [isWanted, isOpen, isOpening, name, port, commandCount]);
  const shown = isOpen ? NONE : plan;
  if (shown === null) return null;
  const isAccepted = app !== null && shown.refusals.length === 0 && (shown.losses.length === 0 || acceptsLoss);
  return { ...shown, isAccepted };
}
