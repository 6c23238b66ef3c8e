/** Store of the load test page: the form's draft, the live run, the saved runs and what is displayed. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import { createPairInterner } from '#core/shared/load/latency-counts.ts';
import {
  isOver,
  type LoadProgress,
  type LoadPush,
  type LoadRun,
  type LoadRunHead,
} from '#core/shared/load/load-run.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { summarise, type LoadSummary } from '#core/shared/load/load-summary.ts';
import { RunningSummary } from '#core/shared/load/running-summary.ts';
import { withCounts } from '#core/shared/load/second-recorder.ts';
import type { SweepState } from '#core/shared/sweep/sweep.ts';
import { callPanel, withErrorNotice } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { addFeed, keepReading } from '../../stores/feeds.ts';
import { keepFresh } from '../../stores/keep-fresh.ts';
import { openStopDialog } from '../../stores/navigation-store.ts';
import { deleteWithUndo } from '../../undo.ts';
import { FIRST_DRAFT, readDraft, type Draft } from './draft.ts';
import { readSweep } from './sweep-draft.ts';

type LoadState = {
  draft: Draft;
  /** The active or most recent run, with its per-second rows in time order. */
  live: LoadRun | null;
  progress: LoadProgress | null;
  /** The active or most recent sweep. */
  sweep: SweepState | null;
  /** Saved runs, newest first; null until loaded. */
  kept: readonly LoadRunHead[] | null;
  /** Complete data of the saved runs that are being displayed or compared, by run ID. */
  opened: ReadonlyMap<string, LoadRun>;
  /** ID of the displayed run; null for the live one. */
  shown: string | null;
  /** Runs selected for comparison. */
  ticked: Set<string>;
  panel: 'set-up' | 'runs';
  comparing: boolean;
  /** ID of the run whose end opens the Stop Cluster dialog; null for none. */
  quitAfter: string | null;
};

export const loadStore = createStore<LoadState>(() => ({
  draft: FIRST_DRAFT,
  live: null,
  progress: null,
  sweep: null,
  kept: null,
  opened: new Map(),
  shown: null,
  ticked: new Set(),
  panel: 'set-up',
  comparing: false,
  quitAfter: null,
}));

export const useLoad = <T>(select: (state: LoadState) => T): T => useStore(loadStore, select);

export function changeDraft(change: Partial<Draft>): void {
  loadStore.setState(({ draft }) => ({ draft: { ...draft, ...change } }));
}

async function refreshRuns(): Promise<void> {
  const kept = await callPanel('load.list', undefined);
  if (kept) loadStore.setState({ kept });
}

/** Fetches a saved run's full data, with caching. */
export async function openRun(run: string): Promise<LoadRun | null> {
  const cached = loadStore.getState().opened.get(run);
  if (cached !== undefined) return cached;
  const fetched = await withErrorNotice(() =>
    gatherRun(run, (signal) => getClient().stream('load.read', { run }, signal)),
  );
  if (!fetched) return null;
  loadStore.setState(({ opened, ticked, shown }) => ({
    opened: new Map([...opened].filter(([other]) => other === shown || ticked.has(other))).set(run, fetched),
  }));
  return fetched;
}

export async function showRun(run: string): Promise<void> {
  if ((await openRun(run)) !== null) loadStore.setState({ shown: run, comparing: false });
  else loadStore.setState(({ shown }) => ({ shown: shown === run ? null : shown }));
}

/**
 * State of the live run. `summary` totals the per-second rows. `intern` deduplicates the (bucket, count) pairs of the
 * rows' histograms, to save memory.
 */
let liveTotals: { intern: ReturnType<typeof createPairInterner>; summary: RunningSummary };

/**
 * Merges an update into the live run. `isFirst` marks the first update after connecting or reconnecting. That update
 * carries the full state, so its event markers replace the existing ones instead of being appended.
 */
function applyPush(push: LoadPush, isFirst: boolean): void {
  // `head` is the run without its per-second rows (`seconds`) and cluster events (`marks`), or null if there is no run.
  const { head, progress } = push;
  if (head === null) return loadStore.setState({ live: null, progress });
  const before = loadStore.getState().live;
  const isSameRun = before?.run === head.run;
  if (!isSameRun) liveTotals = { intern: createPairInterner(), summary: new RunningSummary(head.plan) };
  const changed = push.seconds.map((row) => withCounts(row, liveTotals.intern));
  for (const row of changed) liveTotals.summary.upsert(row);
  const seconds = mergeRows(isSameRun ? before.seconds : [], changed);
  const marks = isSameRun && !isFirst ? [...before.marks, ...push.marks] : push.marks;
  // A new run takes the page, wherever it was started.
  const isNew = !isSameRun && !isOver(head.state);
  loadStore.setState({ live: { ...head, seconds, marks }, progress, ...(isNew && { shown: null, comparing: false }) });
  const wasAlreadyOver = isSameRun && isOver(before.state);
  if (isOver(head.state) && !wasAlreadyOver) onRunEnded(head.run);
}

/**
 * Reloads the list of saved runs, then frees the run data if the page is closed. Opens the Stop Cluster dialog if the
 * user asked for that when starting this run.
 */
function onRunEnded(run: string): void {
  fireAndForget(refreshRuns().then(() => isPageOpen || releaseRuns()));
  if (loadStore.getState().quitAfter !== run) return;
  loadStore.setState({ quitAfter: null });
  openStopDialog();
}

/**
 * Returns `before` with the changed rows inserted or replaced, in order of `second`. Searches from the end, because
 * only recent rows change.
 */
function mergeRows(before: LoadSecond[], changed: readonly LoadSecond[]): LoadSecond[] {
  if (changed.length === 0) return before;
  const rows = [...before];
  for (const row of changed) {
    const at = rows.findLastIndex(({ second }) => second <= row.second);
    const isKnown = rows[at]?.second === row.second;
    rows.splice(isKnown ? at : at + 1, isKnown ? 1 : 0, row);
  }
  return rows;
}

/** A run's summary; provisional while it is running. */
export function summaryOf({ run, plan, seconds, summary }: LoadRun): LoadSummary {
  if (summary !== null) return summary;
  return loadStore.getState().live?.run === run ? liveTotals.summary.make() : summarise(plan, seconds);
}

let isSubscribed = false;
let isPageOpen = false;

/**
 * Subscribes to load test updates and reloads the displayed run. Call it when the page mounts, and call the returned
 * function on unmount to free the run data.
 */
export function openLoadPage(): () => void {
  isPageOpen = true;
  followLoad();
  const runs = keepFresh({
    fetch: () => getClient().call('load.list', undefined),
    onValue: (kept) => loadStore.setState({ kept }),
  });
  const { shown, opened } = loadStore.getState();
  if (shown !== null && !opened.has(shown)) fireAndForget(showRun(shown));
  return () => {
    isPageOpen = false;
    runs.stop();
    releaseRuns();
  };
}

/**
 * Drops the per-second data of saved runs from memory, since it can be fetched again. A day-long run takes hundreds of
 * megabytes.
 */
function releaseRuns(): void {
  loadStore.setState(({ live, kept, shown }) => {
    const isSaved = live !== null && isOver(live.state) && kept?.some(({ run }) => run === live.run) === true;
    return { opened: new Map(), ...(isSaved && { live: null, shown: shown ?? live.run }) };
  });
}

/** Subscribes to load test updates when the page is first opened. The subscription lasts until the window closes. */
function followLoad(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  let isFirst = true;
  const onOpen = (): undefined => {
    isFirst = true;
  };
  const onPush = (push: LoadPush): void => {
    applyPush(push, isFirst);
    isFirst = false;
  };
  addFeed((client, signal) => keepReading(client, 'load.follow', onOpen, onPush, signal));
  addFeed((client, signal) => keepReading(client, 'sweep.follow', () => undefined, applySweep, signal));
}

/** A sweep that has ended shows its result. After a reload it does so too, unless a later test has run. */
function applySweep(sweep: SweepState | null): void {
  const before = loadStore.getState().sweep;
  loadStore.setState({ sweep, ...(sweep?.id !== before?.id && sweep?.phase !== 'over' && { comparing: false }) });
  if (sweep?.phase !== 'over' || (before?.id === sweep.id && before.phase === 'over')) return;
  const showIfLatest = (): void =>
    loadStore.getState().kept?.[0]?.step?.id === sweep.id ? showSweep(sweep.id) : undefined;
  fireAndForget(refreshRuns().then(showIfLatest));
}

export function showSweep(id: string): void {
  const runs = (loadStore.getState().kept ?? []).flatMap(({ run, step }) => (step?.id === id ? run : []));
  loadStore.setState({ ticked: new Set(runs), comparing: true });
}

/** Starts a load run. Resolves to its ID, or null if it could not be started. */
export async function startLoad(
  plan: LoadRunHead['plan'],
  name: string,
  allowRemote: string | null,
): Promise<string | null> {
  const { quitAtEnd } = loadStore.getState().draft;
  const started = await callPanel('load.start', { plan, name: name === '' ? null : name, allowRemote });
  if (started) loadStore.setState({ shown: null, comparing: false, quitAfter: quitAtEnd ? started.run : null });
  return started?.run ?? null;
}

/** Starts a run of a valid draft, with a new seed. */
export async function startDraft(draft: Draft, allowRemote: string | null): Promise<void> {
  const { plan } = readDraft(draft, crypto.randomUUID().slice(0, 8));
  const { sweep, problem } = readSweep(draft, plan);
  if (plan === null || problem !== null) return;
  if (sweep === null) await startLoad(plan, draft.name, allowRemote);
  else await callPanel('sweep.start', { plan, sweep, name: draft.name === '' ? null : draft.name, allowRemote });
}

export const pauseLoad = (paused: boolean): Promise<unknown> => callPanel('load.pause', { paused });

export async function annotateRun(run: string, name: string, note: string): Promise<void> {
  if (!(await callPanel('load.annotate', { run, name, note }))) return;
  loadStore.setState(({ opened, live }) => {
    const cached = opened.get(run);
    return {
      opened: cached === undefined ? opened : new Map(opened).set(run, { ...cached, name, note }),
      live: live?.run === run ? { ...live, name, note } : live,
    };
  });
  await refreshRuns();
}

export async function removeRun({ run, name }: LoadRunHead): Promise<void> {
  const remove = async () => {
    await getClient().call('load.remove', { run });
    return () => getClient().call('load.restore', { run }).then(refreshRuns);
  };
  if (!(await deleteWithUndo({ name, remove }))) return;
  loadStore.setState(({ opened, shown, live, ticked, comparing }) => ({
    opened: new Map([...opened].filter(([other]) => other !== run)),
    shown: shown === run ? null : shown,
    live: live?.run === run ? null : live,
    ...selection(ticked.difference(new Set([run])), comparing),
  }));
  await refreshRuns();
}

/** Toggles a run's selection for comparison. */
export function toggleCompared(run: string): void {
  loadStore.setState(({ ticked, comparing }) => selection(ticked.symmetricDifference(new Set([run])), comparing));
}

/** A comparison closes when it has fewer than two runs. */
const selection = (ticked: Set<string>, comparing: boolean) => ({ ticked, comparing: comparing && ticked.size >= 2 });
