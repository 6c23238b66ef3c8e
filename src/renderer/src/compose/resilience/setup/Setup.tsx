/** The three steps to a test, beside the project's map. */
import { useMemo, type ReactNode } from 'react';
import { t } from '../../messages/i18n.ts';
import { chosenIn, useLearning } from '../learning-store.ts';
import { requestsIn } from '../audit-view.ts';
import { requestsText, useResilience } from '../resilience-store.ts';
import { LearnedRequests, LearningControls } from './LearnedRequests.tsx';
import { PastedRequests } from './PastedRequests.tsx';
import { ProjectMap } from './ProjectMap.tsx';
import { Review } from './Review.tsx';
import { workloadOf } from './workload.ts';
import styles from './setup.module.css';

export function Setup() {
  const learning = useLearning();
  const [text, har] = [useResilience(requestsText), useResilience((resilience) => resilience.har)];
  const pasted = useMemo(() => [...requestsIn(text), ...(har?.requests ?? [])], [text, har]);
  if (learning === null) return null;
  const workload = workloadOf(pasted, chosenIn(learning));
  const hasRequests = learning.phase !== 'capturing' && pasted.length + learning.requests.length > 0;
  const awaitsChoice =
    workload.writes.length === 0 && learning.requests.some(({ isWrite, isRejected }) => isWrite && !isRejected);
  const current = hasRequests ? (awaitsChoice ? 'choose' : 'run') : 'use';
  return (
    <div className={styles['setup']}>
      <ol className={styles['steps']}>
        <Step name="use" current={current}>
          <p className="dim">{t('resilience.step.use-text')}</p>
          <LearningControls state={learning} isNext={current === 'use'} />
          <PastedRequests />
        </Step>
        <Step name="choose" current={current}>
          <LearnedRequests state={learning} pastedWrites={workloadOf(pasted, []).writes} />
        </Step>
        <Step name="run" current={current}>
          <Review workload={workload} isNext={current === 'run'} isLearning={learning.phase !== 'idle'} />
        </Step>
      </ol>
      <ProjectMap />
    </div>
  );
}

type StepName = 'use' | 'choose' | 'run';

function Step({ name, current, children }: { name: StepName; current: StepName; children: ReactNode }) {
  return (
    <li className={styles['step']} aria-current={name === current && 'step'}>
      <h2>{t(`resilience.step.${name}`)}</h2>
      {children}
    </li>
  );
}
