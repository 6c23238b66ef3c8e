/** State of the Resilience page: the report and the options for the next run. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError } from '#protocol/errors.ts';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { checkRequestFileSize, parseHar, type HarRequests } from '#core/input/har-requests.ts';
import { parseRequests } from '#core/input/parse-requests.ts';
import type { RequestSpec } from '#core/input/request-spec.ts';
import { decodeText, detectEncoding } from '#core/records/file-encoding.ts';
import { checkBaselineSize, readBaseline, type Baseline } from '#core/resilience/report/baseline.ts';
import { FAULT_NAMES, type FaultName } from '#core/resilience/recording/events.ts';
import type { ResilienceProgress } from '#core/resilience/planning/progress.ts';
import { callPanel } from '../../actions.ts';
import { describeFailure } from '../../messages/describe-error.ts';
import { addFeed, keepReading } from '../../stores/feeds.ts';

type Resilience = {
  tab: 'connections' | 'failover';
  state: ResilienceState | null;
  /**
   * The latest progress update, kept after the run ends. A failed run has no report, so its request results and
   * warnings come from here.
   */
  lastProgress: ResilienceProgress | null;
  /**
   * Raw text of the requests input. This text and the HAR file below can hold secrets, so both are kept in memory only.
   */
  requests: string;
  requestsError: string | null;
  har: (HarRequests & { file: string }) | null;
  faults: readonly FaultName[];
  /** Connections that are not to be tested. */
  skipped: ReadonlySet<string>;
  /** A previously saved report that the current report is compared with. */
  baseline: { file: string; content: Baseline } | null;
};

const store = createStore<Resilience>(() => ({
  tab: 'connections',
  state: null,
  lastProgress: null,
  requests: '',
  requestsError: null,
  har: null,
  faults: FAULT_NAMES,
  skipped: new Set(),
  baseline: null,
}));
export const useResilience = <T>(select: (state: Resilience) => T): T => useStore(store, select);

let following = false;

/** Subscribes to report updates when the page is first opened. The subscription lasts until the window closes. */
export function followResilience(): void {
  if (following) return;
  following = true;
  const onState = (state: ResilienceState | null) =>
    store.setState(({ lastProgress }) => ({ state, lastProgress: state?.progress ?? lastProgress }));
  addFeed((client, signal) => keepReading(client, 'resilience.follow', () => undefined, onState, signal));
}

export const setTab = (tab: Resilience['tab']): void => store.setState({ tab });

export const setRequests = (requests: string): void => store.setState({ requests, requestsError: null });

/** Parses the requests input. If the text is invalid, shows the error below the input and returns null. */
export function checkRequests(): RequestSpec[] | null {
  try {
    return parseRequests(store.getState().requests);
  } catch (error) {
    store.setState({ requestsError: describeFailure(toOrreryError(error, 'Orrery')).what });
    return null;
  }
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

export const toggleFault = (fault: FaultName): void =>
  store.setState(({ faults }) => ({
    faults: FAULT_NAMES.filter((name) => faults.includes(name) !== (name === fault)),
  }));

export const toggleConnection = (edge: string): void =>
  store.setState(({ skipped }) => ({
    skipped: skipped.has(edge) ? skipped.difference(new Set([edge])) : new Set([...skipped, edge]),
  }));

/**
 * Starts a resilience test with the selected faults, connections and requests. `connections` lists all known
 * connections, including those that the user unchecked.
 */
export async function startResilience(connections: readonly string[]): Promise<void> {
  const { faults, skipped, har } = store.getState();
  const requests = checkRequests();
  if (requests === null) return;
  const chosen = connections.filter((edge) => !skipped.has(edge));
  await callPanel('resilience.start', {
    faults: [...faults],
    // An empty list tests every connection.
    only: chosen.length < connections.length ? chosen : [],
    requests: [...requests, ...(har?.requests ?? [])],
  });
}

export async function compareWith(file: File | null): Promise<void> {
  if (file === null) return;
  checkBaselineSize(file.size, file.name);
  const content = readBaseline(new Uint8Array(await file.arrayBuffer()), file.name);
  store.setState({ baseline: { file: file.name, content } });
}

export const stopResilience = (): Promise<unknown> => callPanel('resilience.stop', undefined);
