/** The learned requests of the open project. The window gets their labels, and none of their secrets. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { InputOf } from '#contract/contract.ts';
import type { LearnedRequest, LearningState } from '#contract/learning-schema.ts';
import { callPanel } from '../../shared/actions.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { addFeed, keepReading } from '../../shared/stores/feeds.ts';

const store = createStore<{ state: LearningState | null }>(() => ({ state: null }));
export const useLearning = (): LearningState | null => useStore(store, ({ state }) => state);

export const currentLearning = (): LearningState | null => store.getState().state;

let following = false;

export function followLearning(): void {
  if (following) return;
  following = true;
  const onState = (state: LearningState): void => store.setState({ state });
  addFeed((client, signal) => keepReading(client, 'learning.follow', () => undefined, onState, signal));
}

/** The capture goes on while other pages are shown, and after a reload. */
export function startLearning(): void {
  const start = async (): Promise<void> => {
    if ((await callPanel('learning.start', undefined))?.addresses.length === 0) await endLearning();
  };
  fireAndForget(start());
}

/** The options of a run that also apply to the trials of its requests. */
export type TrialOptions = Pick<InputOf<'learning.choose'>, 'rate'>;

export const endLearning = ({ rate }: TrialOptions = {}): Promise<unknown> =>
  store.getState().state?.needsLogin
    ? callPanel('learning.renew', { hasLoggedIn: true })
    : callPanel('learning.propose', { preferred: [], rate });

export const skipLogin = (): Promise<unknown> => callPanel('learning.renew', { hasLoggedIn: false });
export const forgetLearned = (): Promise<unknown> => callPanel('learning.forget', undefined);

export const toggleLearned = ({ label, isChosen }: LearnedRequest, options: TrialOptions): Promise<unknown> =>
  callPanel('learning.choose', { ...options, label, isChosen: !isChosen });

export const chosenIn = (state: LearningState | null): LearnedRequest[] =>
  state?.requests.filter(({ isChosen }) => isChosen) ?? [];

export const chosenLearned = (): LearnedRequest[] => chosenIn(store.getState().state);
