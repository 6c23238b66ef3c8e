/** Learns the requests of the next run while the user uses the application, and lists them with checkboxes. */
import { Button, Checkbox, Loader } from '@mantine/core';
import { useEffect } from 'react';
import type { LearnedRequest, LearningState } from '#contract/learning-schema.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { fireAndForget, onSingleClick } from '../../shared/event-handlers.ts';
import {
  chooseLearned,
  endLearning,
  followLearning,
  forgetLearned,
  skipLogin,
  startLearning,
  useLearning,
} from './learning-store.ts';
import { translate } from './resilience-view.ts';
import styles from './resilience.module.css';

const text = (key: string): string => translate({ text: `resilience.learn.${key}` });

/** During a run, it appears only to ask for a new login. */
export function LearnedRequests({ isRunning }: { isRunning: boolean }) {
  useEffect(followLearning, []);
  const state = useLearning();
  if (state === null || (isRunning && !state.needsLogin)) return null;
  const { phase, requests, notes, needsLogin } = state;
  return (
    <div>
      {needsLogin && (
        <div className="alert" role="alert">
          {text('needs-login')}.
        </div>
      )}
      <div className="row">
        <Controls state={state} />
      </div>
      {requests.length > 0 && !needsLogin && (
        <div className={styles['links']} role="group" aria-label={text('list')}>
          {requests.map((request) => (
            <Request key={request.label} request={request} isDisabled={phase !== 'idle'} />
          ))}
        </div>
      )}
      {notes.map((note) => (
        <p key={translate(note)} className={`dotted ${styles['warning']}`} data-tone="dim">
          {translate(note)}.
        </p>
      ))}
    </div>
  );
}

function Controls({ state: { phase, addresses, requests, needsLogin } }: { state: LearningState }) {
  if (phase === 'idle')
    return (
      <>
        <Button variant="default" onClick={startLearning}>
          {text(needsLogin ? 'log-in' : 'start')}
        </Button>
        {requests.length > 0 && (
          <Button variant="subtle" onClick={onSingleClick(needsLogin ? skipLogin : forgetLearned)}>
            {text(needsLogin ? 'skip' : 'forget')}
          </Button>
        )}
      </>
    );
  if (phase === 'trying' || addresses.length === 0)
    return (
      <span className="row dim" role="status">
        <Loader size="xs" /> {text(phase === 'trying' ? 'trying' : 'waiting')}
      </span>
    );
  return (
    <>
      <Button variant="filled" onClick={onSingleClick(endLearning)}>
        {text('done')}
      </Button>
      <span role="status">{text('use')}</span>
      {addresses.map((address) => (
        <a key={address} className="mono" href={address} target="_blank" rel="noreferrer">
          {address}
        </a>
      ))}
    </>
  );
}

function Request({ request, isDisabled }: { request: LearnedRequest; isDisabled: boolean }) {
  return (
    <Checkbox
      checked={request.isChosen}
      disabled={isDisabled || request.isRejected}
      onChange={() => fireAndForget(chooseLearned(request.label, !request.isChosen))}
      label={<span className="mono">{request.label}</span>}
      description={joinMessages(request.said, translate)}
    />
  );
}
