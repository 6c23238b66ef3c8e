/** Learns the requests of the next run while the user uses the application, and lists them with checkboxes. */
import { Button, Checkbox, Loader } from '@mantine/core';
import { useTransition, type ReactNode } from 'react';
import type { LearnedRequest, LearningState } from '#contract/learning-schema.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { t } from '../../messages/i18n.ts';
import { onceTabsAreClosed } from '../copy/LentPorts.tsx';
import { endLearning, forgetLearned, skipLogin, startLearning, toggleLearned, useLearning } from '../learning-store.ts';
import { withTrialOptions } from '../resilience-store.ts';
import { translate } from '../resilience-view.ts';

const text = (key: string): string => translate({ text: `resilience.learn.${key}` });

/** Asks for a new login while a run waits for one. */
export function LoginRequest() {
  const state = useLearning();
  if (!state?.needsLogin) return null;
  return (
    <div className="alert stack" role="alert">
      {text('needs-login')}.
      <LearningControls state={state} isNext />
    </div>
  );
}

export function LearnedRequests({ state, pastedWrites }: { state: LearningState; pastedWrites: readonly string[] }) {
  const reads = state.requests.filter(({ isWrite }) => !isWrite);
  const writes = [...pastedWrites, ...state.requests.flatMap(({ isWrite, label }) => (isWrite ? label : []))];
  return (
    <div className="stack" role="group" aria-label={text('list')}>
      {reads.length === 0 && <p className="dim">{t('resilience.step.choose-none')}</p>}
      {reads.map((request) => (
        <Request key={request.label} request={request} isDisabled={state.phase !== 'idle'} />
      ))}
      {writes.length > 0 && (
        <p className="dotted" data-tone="retry">
          {t('resilience.step.choose-text', { names: writes.join(', ') })}
        </p>
      )}
      {state.notes.map(translate).map((note) => (
        <p key={note} className="dim small">
          {note}.
        </p>
      ))}
    </div>
  );
}

/** `isNext`: whether learning is the user's next step. */
type ControlsProps = { state: LearningState; isNext: boolean };

export function LearningControls({ state, isNext }: ControlsProps) {
  const { phase, requests, needsLogin } = state;
  if (phase === 'idle')
    return (
      <div className="row">
        <Button variant={isNext ? 'filled' : 'default'} onClick={startLearning}>
          {text(needsLogin ? 'log-in' : 'start')}
        </Button>
        {requests.length > 0 && (
          <Button variant="subtle" onClick={() => onceTabsAreClosed(needsLogin ? skipLogin : forgetLearned)}>
            {text(needsLogin ? 'skip' : 'forget')}
          </Button>
        )}
      </div>
    );
  return (
    <Capturing state={state}>
      <Button variant="filled" onClick={() => onceTabsAreClosed(() => withTrialOptions(endLearning))}>
        {text('done')}
      </Button>
    </Capturing>
  );
}

/** Where the user can use the application, or what Orrery is waiting for. */
export function Capturing({ state: { phase, addresses }, children }: { state: LearningState; children?: ReactNode }) {
  if (phase === 'trying' || addresses.length === 0)
    return (
      <span className="row dim" style={{ minHeight: 'var(--row)' }} role="status">
        <Loader size="xs" /> {text(phase === 'trying' ? 'trying' : 'waiting')}
      </span>
    );
  return (
    <div className="row">
      <span role="status">{text('use')}</span>
      {addresses.map((address) => (
        <a key={address} className="mono" href={address} target="_blank" rel="noreferrer">
          {address}
        </a>
      ))}
      {children}
    </div>
  );
}

function Request({ request, isDisabled }: { request: LearnedRequest; isDisabled: boolean }) {
  const { label, isChosen, isRejected, said } = request;
  const [isPending, startToggle] = useTransition();
  const toggle = (): void => startToggle(() => withTrialOptions((options) => toggleLearned(request, options)));
  return (
    <Checkbox
      checked={isChosen}
      indeterminate={isPending}
      disabled={isDisabled}
      onChange={toggle}
      label={<span className="mono outcome">{label}</span>}
      description={
        <span className="outcome" data-tone={isRejected ? 'retry' : 'dim'}>
          {joinMessages(said, translate)}
        </span>
      }
    />
  );
}
