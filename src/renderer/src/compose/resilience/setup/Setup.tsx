/** The three steps to a test, beside the project's map. */
import { SegmentedControl } from '@mantine/core';
import { useMemo, type ReactNode } from 'react';
import type { LearningState } from '#contract/learning-schema.ts';
import { t } from '../../messages/i18n.ts';
import { chosenIn, useLearning } from '../learning-store.ts';
import { requestsIn } from '../typed-requests.ts';
import { useCopy, useHasCopy } from '../copy/copy-store.ts';
import { CopyControls, SeenWrites } from '../copy/CopySteps.tsx';
import { useCopyPlan } from '../copy/use-copy-plan.ts';
import { requestsText, setOnCopy, useResilience } from '../resilience-store.ts';
import { LearnedRequests, LearningControls } from './LearnedRequests.tsx';
import { PastedRequests } from './PastedRequests.tsx';
import { ProjectMap } from './ProjectMap.tsx';
import { Review } from './Review.tsx';
import { learnedOnCopy, workloadOf } from './workload.ts';
import styles from './setup.module.css';
import { HostApp } from '../copy/HostApp.tsx';

export function Setup() {
  const learning = useLearning();
  const [text, har] = [useResilience(requestsText), useResilience((resilience) => resilience.har)];
  const pasted = useMemo(() => [...requestsIn(text), ...(har?.requests ?? [])], [text, har]);
  const [isOpen, seen] = [useHasCopy(), useCopy((copy) => copy.seen)];
  const isOnCopy = useResilience((resilience) => resilience.isOnCopy) || isOpen;
  const plan = useCopyPlan(isOnCopy);
  if (learning === null) return null;
  const workload = workloadOf(
    pasted,
    isOnCopy ? learnedOnCopy(isOpen ? learning.requests : [], seen) : chosenIn(learning),
  );
  const current = isOnCopy ? (workload.writes.length > 0 ? 'run' : 'use') : stepOf(learning, pasted.length);
  const pastedWrites = workloadOf(pasted, []).writes;
  const isReady = isOnCopy ? plan?.isAccepted === true : learning.phase === 'idle' && pastedWrites.length === 0;
  return (
    <div className={styles['setup']}>
      <ol className={styles['steps']}>
        <Step name="use" current={current}>
          {!isOpen && <Target isOnCopy={isOnCopy} isDisabled={learning.phase !== 'idle'} />}
          <p className="dim">{t(isOnCopy ? 'resilience.on-copy.text' : 'resilience.step.use-text')}</p>
          {isOnCopy ? (
            <CopyControls plan={plan} learning={learning} isNext={current === 'use'} />
          ) : (
            <LearningControls state={learning} isNext={current === 'use'} />
          )}
          {isOnCopy && !isOpen && <HostApp />}
          <PastedRequests />
        </Step>
        <Step name={isOnCopy ? 'writes' : 'choose'} current={current}>
          {isOnCopy ? (
            <SeenWrites seen={seen} pasted={pastedWrites} />
          ) : (
            <LearnedRequests state={learning} pastedWrites={pastedWrites} />
          )}
        </Step>
        <Step name="run" current={current}>
          <Review workload={workload} isOnCopy={isOnCopy} isNext={current === 'run'} isReady={isReady} />
        </Step>
      </ol>
      <ProjectMap />
    </div>
  );
}

/** The user's next step towards a test of the project itself. */
const stepOf = ({ phase, requests }: LearningState, pasted: number): StepName =>
  phase === 'capturing' || pasted + requests.length === 0 ? 'use' : 'run';

function Target({ isOnCopy, isDisabled }: { isOnCopy: boolean; isDisabled: boolean }) {
  return (
    <div className="row">
      <SegmentedControl
        aria-label={t('resilience.target')}
        disabled={isDisabled}
        value={isOnCopy ? 'copy' : 'project'}
        onChange={(value) => setOnCopy(value === 'copy')}
        data={(['copy', 'project'] as const).map((value) => ({ value, label: t(`resilience.target.${value}`) }))}
      />
    </div>
  );
}

type StepName = 'use' | 'choose' | 'writes' | 'run';

function Step({ name, current, children }: { name: StepName; current: StepName; children: ReactNode }) {
  return (
    <li className={styles['step']} aria-current={name === current && 'step'}>
      <h2>{t(`resilience.step.${name}`)}</h2>
      {children}
    </li>
  );
}
