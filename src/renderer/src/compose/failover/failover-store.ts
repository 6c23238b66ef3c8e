/** State of the Failover tab: the current or last run, and the options for the next. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { FailoverStart, FailoverState } from '#contract/failover-schema.ts';
import { FAILOVER_FAULTS, type FailoverFault } from '#core/compose/failover/report.ts';
import { callPanel } from '../../shared/actions.ts';
import { addFeed, keepReading } from '../../shared/stores/feeds.ts';

type Failover = {
  state: FailoverState | null;
  faults: readonly FailoverFault[];
  /** The text of the client options input. */
  clientOptions: string;
  /**
   * The start request that this window sent, kept so that it can be resent with the user's consent or credentials. Null
   * once the prompt is dismissed or a trial is running.
   */
  request: FailoverStart | null;
};

const store = createStore<Failover>(() => ({ state: null, faults: FAILOVER_FAULTS, clientOptions: '', request: null }));
export const useFailover = <T>(select: (failover: Failover) => T): T => useStore(store, select);

let isFollowing = false;

/** Subscribes to the failover test's state on the tab's first visit. The subscription lasts as long as the window. */
export function followFailover(): void {
  if (isFollowing) return;
  isFollowing = true;
  // Consent and login prompts appear only before the first trial. Once a trial runs, forget the start request, which
  // may contain a password.
  const onState = (state: FailoverState | null) =>
    store.setState(({ request }) => ({ state, request: state?.progress?.fault ? null : request }));
  addFeed((client, signal) => keepReading(client, 'failover.follow', () => undefined, onState, signal));
}

export const setClientOptions = (clientOptions: string): void => store.setState({ clientOptions });

export const toggleFault = (fault: FailoverFault): void =>
  store.setState(({ faults }) => ({
    faults: FAILOVER_FAULTS.filter((other) => faults.includes(other) !== (other === fault)),
  }));

export async function startFailover(request: FailoverStart): Promise<void> {
  // Clear the previous failure first, so that its prompt is not shown again for this request.
  store.setState(({ state }) => ({ request, state: state && { ...state, failure: null } }));
  await callPanel('failover.start', request);
}

export const dismissQuestion = (): void => store.setState({ request: null });
