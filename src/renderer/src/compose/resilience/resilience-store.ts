/** State of the Resilience page: the report and the options for the next run. */
import { ensureString } from 'ensure-string';
import { useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError } from '#protocol/errors.ts';
import type { InputOf } from '#contract/contract.ts';
import type { ResilienceStart, ResilienceState } from '#contract/resilience-schema.ts';
import { checkRequestFileSize, parseHar, type HarRequests } from '#core/compose/workload/har-requests.ts';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import type { Finding } from '#core/compose/resilience/result/finding.ts';
import { gapOfRate } from '#core/compose/resilience/planning/request-rate.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { callPanel } from '../../shared/actions.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { clusterStore, useCluster } from '../../shared/stores/cluster-store.ts';
import { addFeed, keepReading } from '../../shared/stores/feeds.ts';
import { hasCopy, isSwitching, prepareCopy, seenWrites } from './copy/copy-store.ts';
import { mayReturnPorts } from './copy/LentPorts.tsx';
import { chosenLearned, type TrialOptions } from './learning-store.ts';
import { requestsOf } from './resilience-view.ts';
import { countedWritesOf, fixKeys, retestOf, writeRetestOf, type Checks } from './retest.ts';
import { workloadOf } from './setup/workload.ts';
import { writesIn } from './typed-requests.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';

export type InputName = 'requests' | 'ignored' | 'expect' | 'rate';
type ByInput = Partial<Record<InputName, string | undefined>>;

type Resilience = {
  tab: 'test' | 'runs' | 'failover';
  state: ResilienceState | null;
  /**
   * The latest progress update, kept after the run ends. A failed run has no report, so its request results and
   * warnings come from here.
   */
  lastProgress: ResilienceProgress | null;
  /** The raw text of the inputs that the user has edited. It and the HAR file can hold secrets, so both stay in memory. */
  inputs: ByInput;
  errors: ByInput;
  har: (HarRequests & { file: string }) | null;
  /** Whether the steps are shown although there is a report. */
  isSetupOpen: boolean;
  isPasting: boolean;
  areOptionsOpen: boolean;
  /** The keys of the weak spots that the last run retested. */
  retested: readonly string[];
  /** Whether the next test runs on a copy. While one is open, it always does. */
  isOnCopy: boolean;
  /** The requests that the user must repeat on a copy before a retest. */
  lacking: readonly string[];
};

const UNTOUCHED = {
  inputs: {},
  errors: {},
  har: null,
  isSetupOpen: false,
  isPasting: false,
  areOptionsOpen: false,
  retested: [],
  isOnCopy: true,
  lacking: [],
};

const store = createStore<Resilience>(() => ({ tab: 'test', state: null, lastProgress: null, ...UNTOUCHED }));

// Consent to a write holds for one project. The next may well have a service of the same name.
clusterStore.subscribe(({ snapshot }, { snapshot: { project: before } }) => {
  if (before !== null && before.name !== snapshot.project?.name && !isSwitching()) store.setState(UNTOUCHED);
});

export const useResilience = <T>(select: (state: Resilience) => T): T => useStore(store, select);

let following = false;

/** Subscribes to report updates when they are first needed. The subscription lasts until the window closes. */
export function followResilience(): void {
  if (following) return;
  following = true;
  const onState = (state: ResilienceState | null) =>
    store.setState(({ lastProgress, isSetupOpen, state: before }) => ({
      state,
      lastProgress: state?.progress ?? lastProgress,
      // The remedy for this failure is to add a request.
      isSetupOpen: isSetupOpen || (state?.failure?.code === 'no-traffic' && !before?.failure),
    }));
  addFeed((client, signal) => keepReading(client, 'resilience.follow', () => undefined, onState, signal));
}

/** The state of the open project's tests; null if it has none. */
export function useProjectState(): ResilienceState | null {
  const project = useCluster((snapshot) => snapshot.project?.name);
  const isOfAnother = useResilience(({ state }) => state !== null && state.project !== project);
  useEffect(() => {
    if (project !== undefined && isOfAnother) fireAndForget(callPanel('resilience.recall', undefined));
  }, [project, isOfAnother]);
  return useResilience(({ state }) => (state?.project === project ? state : null));
}

const preparedKey = (project: string | undefined, name: string): string => `orrery.prepared.${name}.${project}`;

/** Until the user edits them, the inputs are those that an example has prepared. Otherwise the requests are those of the project's last run. */
export function inputText({ inputs, har, state }: Resilience, name: InputName): string {
  const text =
    inputs[name] ?? sessionStorage.getItem(preparedKey(clusterStore.getState().snapshot.project?.name, name));
  if (text !== null || !isOfOpenProject(state)) return text ?? '';
  return name === 'requests' && har === null && chosenLearned().length === 0 ? (lastRequests(state) ?? '') : '';
}

export const requestsText = (resilience: Resilience): string => inputText(resilience, 'requests');

const isOfOpenProject = (state: ResilienceState | null): boolean =>
  state?.project === clusterStore.getState().snapshot.project?.name;

/** The requests of the last run as text; null if they cannot be repeated without asking the user. */
function lastRequests(state: ResilienceState | null): string | null {
  const text = requestsOf(state?.report ?? null);
  // A masked path segment is not the one that was requested.
  return state?.mayHaveFollowedLinks || text?.includes('*') ? null : text;
}

export const linesOf = (text: string): string[] => text.split('\n').map((line) => line.trim());

/** Adds a line to the requests input, or removes it. */
export function toggleRequest(request: string): void {
  const text = requestsText(store.getState());
  const others = text.split('\n').filter((line) => line.trim() !== request);
  setInput(
    'requests',
    linesOf(text).includes(request) ? others.join('\n') : `${text.trimEnd()}\n${request}`.trimStart(),
  );
}

export const setOptionsOpen = (areOptionsOpen: boolean): void => store.setState({ areOptionsOpen });

export const setTab = (tab: Resilience['tab']): void => store.setState({ tab });

export const setSetupOpen = (isSetupOpen: boolean): void => store.setState({ isSetupOpen });

export const showsSetup = (): boolean => store.getState().isSetupOpen;

export const setOnCopy = (isOnCopy: boolean): void => store.setState({ isOnCopy });

export const setPasting = (isPasting: boolean): void => store.setState({ isPasting });

export const setInput = (name: InputName, text: string): void =>
  store.setState(({ inputs, errors }) => ({
    inputs: { ...inputs, [name]: text },
    errors: { ...errors, [name]: undefined },
  }));

/** Shows the steps with these inputs, and no others. They outlast a reload, so they must hold no secret. */
export function prepareTest(project: string, inputs: ByInput): void {
  for (const [name, text = ''] of Object.entries(inputs)) sessionStorage.setItem(preparedKey(project, name), text);
  store.setState({ ...UNTOUCHED, inputs, tab: 'test', isSetupOpen: true });
}

/** What each input adds to a run. A parser throws if its text is invalid. */
const PARSERS: Record<InputName, (text: string) => Partial<ResilienceStart>> = {
  requests: (text) => ({ requests: [...parseRequests(text), ...(store.getState().har?.requests ?? [])] }),
  ignored: (text) => ({ ignoredDestinations: linesOf(text).filter(Boolean) }),
  expect: (text) => ({ expected: linesOf(text).filter(Boolean) }),
  rate(text) {
    const rate = text.trim();
    if (rate === '') return {};
    gapOfRate(rate);
    return { rate };
  },
};

/** Parses an input. If its text is invalid, shows the error below it and returns null. */
export function checkInput(name: InputName): Partial<ResilienceStart> | null {
  try {
    return PARSERS[name](inputText(store.getState(), name));
  } catch (error) {
    // The parsers are those of the command line, and may begin with the name of its flag.
    return reject(name, describeFailure(toOrreryError(error, 'Orrery')).what.replace(/^--(?=rate)/, ''));
  }
}

/** Runs `trial` with the user's options, unless they are invalid. */
export async function withTrialOptions(trial: (options: TrialOptions) => Promise<unknown>): Promise<void> {
  const options = checkInput('rate');
  if (options !== null) await trial(options);
}

function reject(name: InputName, error: string): null {
  const fold = name === 'requests' ? { isPasting: true } : { areOptionsOpen: true };
  store.setState(({ errors }) => ({ errors: { ...errors, [name]: error }, isSetupOpen: true, ...fold }));
  return null;
}

export async function openHar(file: File | null): Promise<void> {
  if (file === null) return;
  checkRequestFileSize(file.size, file.name);
  store.setState({ har: { file: file.name, ...parseHar(ensureString(await file.arrayBuffer()), file.name) } });
}

export const closeHar = (): void => store.setState({ har: null });

/**
 * Starts a run with the user's requests. `retested` are the keys of the weak spots whose fix it is to confirm.
 */
export async function startResilience(checks: Checks, retested: readonly string[] = []): Promise<void> {
  // Applying edits recreates containers, which loses their data. On the project itself, only a retest asks for that.
  const appliesEdits = checks.sandbox || hasCopy() || retested.length > 0;
  const start: InputOf<'resilience.start'> = {
    ...checks,
    requests: [],
    usesLearned: true,
    outside: 'ask',
    update: appliesEdits && clusterStore.getState().snapshot.project?.folder !== null,
  };
  for (const name of Object.keys(PARSERS) as InputName[]) {
    const options = checkInput(name);
    if (options === null) return;
    Object.assign(start, options);
  }
  if (!(await mayReturnPorts())) return;
  store.setState({ retested: [], errors: {} });
  if (checks.sandbox && !(await (hasCopy() ? callPanel('learning.end', undefined) : prepareCopy()))) return;
  const started = await callPanel('resilience.start', start);
  if (started !== undefined) store.setState({ retested, lacking: [], isSetupOpen: false });
}

/** Applies the user's edits, and repeats the checks that showed the finding. Without its requests, shows the steps. */
export async function retest(report: ResilienceReport, finding: Finding, prepareSetup: () => void): Promise<void> {
  const { weaknesses } = finding;
  const writes = finding.writes ?? countedWritesOf(weaknesses);
  // What was found on a copy is never retested on the user's own data without a new choice.
  const needsCopy = writes !== undefined || report.sandbox !== undefined;
  const learned = seenWrites().map(({ label }) => label);
  const pasted = workloadOf(writesIn(requestsText(store.getState())), []).writes;
  const requests = writes?.requests ?? report.requests?.map(({ request }) => request) ?? [];
  const lacking = requests.filter((request) => !learned.includes(request) && !pasted.includes(request));
  // The label of a pasted request may be masked. Pasted writes need no learning, so their run opens a copy by itself.
  const canRun = hasCopy() ? !writes || pasted.length > 0 || lacking.length === 0 : writes && lacking.length === 0;
  if (needsCopy && !canRun) {
    prepareSetup();
    store.setState({ isOnCopy: true, isSetupOpen: true, lacking });
  } else if (writes) await startResilience(writeRetestOf(writes, [...learned, ...pasted]), fixKeys(finding));
  else if (hasRequests()) await startResilience(retestOf(report, weaknesses), fixKeys(finding));
}

/** Asks for the requests that a retest under traffic lacks. */
function hasRequests(): boolean {
  const {
    inputs: { requests },
    har,
    state,
  } = store.getState();
  // Without the requests that showed the weak spot, other traffic could make it look fixed.
  const lacksRequests =
    lastRequests(state) === null && !requests?.trim() && har === null && chosenLearned().length === 0;
  if (lacksRequests) {
    reject('requests', t('resilience.requests-again'));
    setOnCopy(false);
  }
  return !lacksRequests;
}
