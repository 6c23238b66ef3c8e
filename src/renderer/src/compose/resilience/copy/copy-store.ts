/** The disposable copy of the open project, and the writes that were seen on it. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError } from '#protocol/errors.ts';
import type { CopyRequest } from '#contract/copy-schema.ts';
import type { SeenWrite } from '#contract/sandbox-schema.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { getClient } from '../../../shared/bridge.ts';
import { describeFailure } from '../../../shared/messages/describe-error.ts';
import { clusterStore, useCluster } from '../../../shared/stores/cluster-store.ts';
import { addFeed, keepReading } from '../../../shared/stores/feeds.ts';
import { portOf } from '#core/compose/sandbox/copy/host-app.ts';

type Copy = {
  /** During `opening` and `closing`, no project is open for a moment. */
  step: 'opening' | 'closing' | null;
  project: string;
  /** Shown on the page, because the change of the open project clears all notifications. */
  failure: ReturnType<typeof describeFailure> | null;
  /** What was checked of the original when the last copy was deleted. */
  outcome: ResilienceMessage[];
  seen: SeenWrite[];
  /** The user's choices for the next copy. Neither outlasts it. */
  choices: Choices;
  /** The application on this machine as it was typed, by project: one command in each line. */
  apps: Partial<Record<string, TypedApp>>;
};
type TypedApp = { commands: string; port: string };
type Choices = Pick<CopyRequest, 'allowsOutside' | 'acceptsLoss'>;

const store = createStore<Copy>(() => ({
  step: null,
  project: '',
  failure: null,
  outcome: [],
  seen: [],
  choices: {},
  apps: {},
}));
const NO_APP: TypedApp = { commands: '', port: '' };

export const choose = (choice: Choices): void =>
  store.setState(({ choices }) => ({ choices: { ...choices, ...choice } }));

export const typedApp = (name: string, { apps } = store.getState()): TypedApp => apps[name] ?? NO_APP;

export const typeApp = (name: string, typed: Partial<TypedApp>): void =>
  store.setState(({ apps }) => ({ apps: { ...apps, [name]: { ...typedApp(name), ...typed } } }));

/** Undefined without a command, and null if the port is missing or invalid. */
export function appOf({ commands: lines, port: text }: TypedApp): CopyRequest['app'] | null {
  const [commands, port] = [lines.split('\n').filter((line) => line.trim() !== ''), portOf(text)];
  if (commands.length === 0) return undefined;
  return port === null ? null : { commands, port };
}

export const useCopy = <T>(select: (state: Copy) => T): T => useStore(store, select);
export const seenWrites = (): SeenWrite[] => store.getState().seen;

export const isSwitching = ({ step }: Copy = store.getState()): boolean => step === 'opening' || step === 'closing';
export const hasCopy = ({ project } = clusterStore.getState().snapshot): boolean => project?.copy !== undefined;
export const useHasCopy = (): boolean => useCluster(hasCopy);

let following = false;

export function followWrites(): void {
  if (following) return;
  following = true;
  const onWrites = (seen: SeenWrite[]): void => store.setState({ seen });
  addFeed((client, signal) => keepReading(client, 'sandbox.follow', () => undefined, onWrites, signal));
}

/** The copy runs the current files, so that the update before a run finds nothing to restart. */
export const copyRequest = (name: string): CopyRequest => ({
  project: { name },
  update: true,
  app: appOf(typedApp(name)) ?? undefined,
});

/** Resolves with whether `work` succeeded. */
async function during(step: Copy['step'], work: (name: string) => Promise<unknown>) {
  const project = clusterStore.getState().snapshot.project?.name ?? store.getState().project;
  store.setState({ step, project, failure: null, outcome: [] });
  // A cancelled opening fails after the closing has begun.
  const end = (state: Partial<Copy>): void => store.setState((now) => (now.step === step ? state : {}));
  try {
    await work(project);
    const isCurrent = store.getState().step === step;
    end({ step: null });
    return isCurrent;
  } catch (error) {
    end({ step: null, failure: describeFailure(toOrreryError(error, 'Orrery')) });
    return false;
  }
}

/** Opens a copy unless one is open, and forgets its earlier writes. Resolves with whether it is ready. */
export const prepareCopy = (): Promise<boolean> =>
  during('opening', async (name) => {
    const { choices } = store.getState();
    store.setState({ choices: {} });
    if (!hasCopy()) await getClient().call('copy.open', { ...copyRequest(name), ...choices });
    await getClient().call('sandbox.prepare', {});
  });

/** Also cancels an opening. */
export const deleteCopy = (): Promise<boolean> =>
  during('closing', async () => store.setState({ outcome: await getClient().call('copy.close', undefined) }));
