/** State of the Resilience page: the report and the options for the next run. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError } from '#protocol/errors.ts';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { checkRequestFileSize, parseHar, type HarRequests } from '#core/compose/workload/har-requests.ts';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import { decodeText, detectEncoding } from '#core/shared/input/file-encoding.ts';
import { checkBaselineSize, readBaseline, type Baseline } from '#core/compose/resilience/baseline/baseline.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { weakSpotKey, type ReportedWeakness, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { callPanel } from '../../shared/actions.ts';
import { describeFailure } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { clusterStore, useCluster } from '../../shared/stores/cluster-store.ts';
import { addFeed, keepReading } from '../../shared/stores/feeds.ts';
import { ignoredIn, readsProblem, usedReads, writesIn } from './audit-view.ts';
import { hasChosenLearned } from './learning-store.ts';
import { requestsOf } from './resilience-view.ts';
import { retestOf, type Checks } from './retest.ts';

type Resilience = {
  tab: 'connections' | 'failover';
  state: ResilienceState | null;
  /**
   * The latest progress update, kept after the run ends. A failed run has no report, so its request results and
   * warnings come from here.
   */
  lastProgress: ResilienceProgress | null;
  /**
   * Raw text of the requests input; null until the user edits it. This text and the HAR file below can hold secrets, so
   * both are kept in memory only.
   */
  requests: string | null;
  requestsError: string | null;
  har: (HarRequests & { file: string }) | null;
  /** Raw text of the audit's reads, which can hold secrets too. */
  reads: string;
  readsError: string | null;
  /** Raw text of the destinations to leave out; null until the user edits it. */
  ignored: string | null;
  areOptionsOpen: boolean;
  /** The key of the weak spot that the last run retested. */
  retested: string | null;
  /** A previously saved report that the current report is compared with. */
  baseline: { file: string; content: Baseline } | null;
};

const store = createStore<Resilience>(() => ({
  tab: 'connections',
  state: null,
  lastProgress: null,
  requests: null,
  requestsError: null,
  har: null,
  reads: '',
  readsError: null,
  ignored: null,
  areOptionsOpen: false,
  retested: null,
  baseline: null,
}));
export const useResilience = <T>(select: (state: Resilience) => T): T => useStore(store, select);

let following = false;

/** Subscribes to report updates when they are first needed. The subscription lasts until the window closes. */
export function followResilience(): void {
  if (following) return;
  following = true;
  const onState = (state: ResilienceState | null) =>
    store.setState(({ lastProgress, areOptionsOpen, state: before }) => ({
      state,
      lastProgress: state?.progress ?? lastProgress,
      // The remedy for this failure is to enter a request.
      areOptionsOpen: areOptionsOpen || (state?.failure?.code === 'no-traffic' && !before?.failure),
    }));
  addFeed((client, signal) => keepReading(client, 'resilience.follow', () => undefined, onState, signal));
}

/** The state of the open project's tests; null if it has none. */
export function useProjectState(): ResilienceState | null {
  const project = useCluster((snapshot) => snapshot.project?.name);
  return useResilience(({ state }) => (state?.project === project ? state : null));
}

/** The text of the requests input. Until the user edits it, it holds the requests of the project's last run. */
export const requestsText = ({ requests, har, state }: Resilience): string =>
  requests ?? (isOfOpenProject(state) && har === null ? lastRequests(state) : null) ?? '';

/** The text of the ignored destinations. Until the user edits it, it holds those of the project's last run. */
export const ignoredText = ({ ignored, state }: Resilience): string =>
  ignored ?? (isOfOpenProject(state) ? ignoredIn(state?.report ?? null) : '');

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
  setRequests(linesOf(text).includes(request) ? others.join('\n') : `${text.trimEnd()}\n${request}`.trimStart());
}

export const setOptionsOpen = (areOptionsOpen: boolean): void => store.setState({ areOptionsOpen });

export const setTab = (tab: Resilience['tab']): void => store.setState({ tab });

export const setRequests = (requests: string): void =>
  store.setState({ requests, requestsError: null, readsError: null });

export const setReads = (reads: string): void => store.setState({ reads, readsError: null });

export const setIgnored = (ignored: string): void => store.setState({ ignored });

/** Parses the requests input. If the text is invalid, shows the error below the input and returns null. */
export const checkRequests = (): RequestSpec[] | null => parseInput(requestsText(store.getState()), 'requestsError');

/** Does the same for the audit's reads. */
export function checkReads(): RequestSpec[] | null {
  const reads = parseInput(store.getState().reads, 'readsError');
  const problem = reads && readsProblem(reads, writesIn(requestsText(store.getState())));
  return problem === null ? reads : reject('readsError', problem);
}

type InputError = 'requestsError' | 'readsError';

function parseInput(text: string, field: InputError): RequestSpec[] | null {
  try {
    return parseRequests(text);
  } catch (error) {
    return reject(field, describeFailure(toOrreryError(error, 'Orrery')).what);
  }
}

function reject(field: InputError, error: string): null {
  store.setState({ [field]: error, areOptionsOpen: true });
  return null;
}

export async function openHar(file: File | null): Promise<void> {
  if (file === null) return;
  checkRequestFileSize(file.size, file.name);
  const bytes = new Uint8Array(await file.arrayBuffer());
  store.setState({
    har: { file: file.name, ...parseHar(decodeText(bytes, detectEncoding(bytes).encoding), file.name) },
  });
}

export const closeHar = (): void => store.setState({ har: null });

/** Starts a run with the user's requests. `retested` is the key of the weak spot whose fix it is to confirm. */
export async function startResilience(checks: Checks, retested: string | null = null): Promise<void> {
  const typed = checkRequests();
  const reads = typed && checkReads();
  if (typed === null || reads === null) return;
  const ignoredDestinations = linesOf(ignoredText(store.getState())).filter(Boolean);
  const requests = [...typed, ...(store.getState().har?.requests ?? [])];
  store.setState({ retested: null });
  const started = await callPanel('resilience.start', {
    ...checks,
    requests,
    reads,
    ignoredDestinations,
    usesLearned: true,
    update: retested !== null,
  });
  if (started !== undefined) store.setState({ retested });
}

/** Applies the user's changes, and repeats the checks that showed the weak spot. */
export async function retest(report: ResilienceReport, weakness: ReportedWeakness): Promise<void> {
  const { requests, reads, har, state } = store.getState();
  // Without the requests that showed the weak spot, other traffic could make it look fixed.
  const lacksRequests = lastRequests(state) === null && !requests?.trim() && har === null && !hasChosenLearned();
  // Without its reads, a run could not count the writes again.
  const lacksReads = weakness.proof !== undefined && usedReads(report) && reads.trim() === '';
  if (lacksRequests) reject('requestsError', t('resilience.requests-again'));
  if (lacksReads) reject('readsError', t('resilience.reads-again'));
  if (!lacksRequests && !lacksReads) await startResilience(retestOf(report, weakness), weakSpotKey(weakness));
}

export async function compareWith(file: File | null): Promise<void> {
  if (file === null) return;
  checkBaselineSize(file.size, file.name);
  const content = readBaseline(new Uint8Array(await file.arrayBuffer()), file.name);
  store.setState({ baseline: { file: file.name, content } });
}
