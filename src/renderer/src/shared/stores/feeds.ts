/** Connects the client's streams to the stores. Each such subscription is called a feed. */
import { notifications } from '@mantine/notifications';
import { toOrreryError } from '#protocol/errors.ts';
import type { Client, ItemOf, StreamMethod, InputOf } from '#contract/contract.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { noteConnection } from './connection-store.ts';
import { createFrameBatcher } from './frame-batcher.ts';
import { applyEvents, loadSnapshot, clusterStore, prependEvents } from './cluster-store.ts';
import { resetRequests } from '../quick-requests.ts';
import { resetSamples, backfillBeats, noteSampleGap, recordSample, recordUsage } from './samples-store.ts';
import { pruneSelection } from './selection-store.ts';
import { isWindowIdle, onWake, IDLE_INTERVAL_MS } from './idle-store.ts';
import { readSettings, settingsStore } from './settings-store.ts';

const PAGE_EVENTS = 1_000;
const RETRY_MS = 1_000;
/** Samples are 250 ms apart. A window that was frozen or offline for long has lost some. */
const SAMPLE_GAP_MS = 2_000;

const retryDelay = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, RETRY_MS));

/**
 * Reads a stream until aborted, reopening it after a delay whenever it ends or fails. Calls `input` on every opening.
 */
export async function keepReading<M extends StreamMethod>(
  client: Client,
  method: M,
  input: () => InputOf<M>,
  onItem: (item: ItemOf<M>) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const item of client.stream(method, input(), signal)) onItem(item);
    } catch {
      // The connection banner reports failures; just retry.
    }
    await retryDelay();
  }
}

/** Loads the current snapshot and the latest journal page, retrying until it succeeds. */
async function loadSnapshotAndEvents(client: Client, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      const snapshot = await client.call('cluster.picture', undefined);
      const page = await client.call('journal.page', { beforeSeq: snapshot.seq + 1, limit: PAGE_EVENTS });
      loadSnapshot(snapshot, page.toReversed());
      return;
    } catch {
      await retryDelay();
    }
  }
}

/** Backfills older events of the current system, up to the store's limit. */
async function loadOlder(client: Client, signal: AbortSignal): Promise<void> {
  for (;;) {
    const { events } = clusterStore.getState();
    const [oldest] = events;
    if (oldest === undefined || oldest.seq <= 1) return;
    const page = await client.call('journal.page', { beforeSeq: oldest.seq, limit: PAGE_EVENTS });
    if (signal.aborted || !prependEvents(page.toReversed())) return;
  }
}

/**
 * Whether a node's exit usually follows this event within a few frames. That holds for a kill request, and for a node
 * becoming suspect. Such events are briefly held back, so that rendering them does not delay showing the exit.
 */
const precedesExit = ({ body }: JournalEvent): boolean =>
  body.type === 'node-kill-asked' || (body.type === 'monitor-event' && body.event.type === 'member-suspect');

function loadPastBeats(client: Client): void {
  client
    .call('heartbeats.past', undefined)
    .then(backfillBeats)
    // If this fails, only heartbeats received from now on are shown.
    .catch(() => undefined);
}

async function followJournal(client: Client, signal: AbortSignal): Promise<void> {
  await loadSnapshotAndEvents(client, signal);
  // If this fails, the user can still load older events from the event list.
  loadOlder(client, signal).catch(() => undefined);
  loadPastBeats(client);
  const add = createFrameBatcher<JournalEvent>((events) => {
    const { run } = clusterStore.getState().snapshot;
    applyEvents(events);
    const { snapshot } = clusterStore.getState();
    if (snapshot.run !== run) resetStores();
    pruneSelection((id) => [...snapshot.nodes, ...snapshot.externals].some(({ node }) => node === id));
  }, precedesExit);
  const from = (): { afterSeq: number } => ({ afterSeq: clusterStore.getState().snapshot.seq });
  await keepReading(client, 'journal.follow', from, add, signal);
}

async function followSettings(client: Client, signal: AbortSignal): Promise<void> {
  try {
    const stored = await client.call('settings.read', undefined);
    settingsStore.setState((state) => readSettings(stored, state));
  } catch {
    // On failure, keep using the settings that are cached in localStorage.
  }
  const stop = settingsStore.subscribe((settings, before) => {
    for (const name of ['language', 'theme', 'motion'] as const) {
      if (settings[name] === before[name]) continue;
      client.call('settings.write', { name, value: settings[name] }).catch((error: unknown) => {
        reportError(toOrreryError(error));
      });
    }
  });
  signal.addEventListener('abort', stop, { once: true });
}

/**
 * Streams metric samples into the store. While the window is idle, samples that contain only heartbeats arrive in
 * batches, once per `IDLE_INTERVAL_MS`. Switching to or from batching needs a new subscription.
 */
async function followSamples(client: Client, signal: AbortSignal): Promise<void> {
  let afterMs: number | null = null;
  while (!signal.aborted) {
    const batchIntervalMs = isWindowIdle() ? IDLE_INTERVAL_MS : 0;
    const resubscribe = new AbortController();
    const stopListening = onWake(() => resubscribe.abort());
    const streamSignal = AbortSignal.any([signal, resubscribe.signal]);
    try {
      for await (const batch of client.stream('samples.follow', { afterMs, restMs: batchIntervalMs }, streamSignal)) {
        if (afterMs !== null && (batch[0]?.receivedAtMs ?? afterMs) - afterMs > SAMPLE_GAP_MS) {
          noteSampleGap();
          loadPastBeats(client);
        }
        afterMs = batch.at(-1)?.receivedAtMs ?? afterMs;
        batch.forEach(recordSample);
        if (batchIntervalMs === 0 && isWindowIdle()) resubscribe.abort();
      }
    } catch {
      // The connection banner reports failures; just retry.
    }
    stopListening();
    // Skip the delay if the stream ended because the window switched between idle and active.
    if (!resubscribe.signal.aborted) await retryDelay();
  }
}

/** Clears the metrics, responses and notifications of the previous cluster or project. */
function resetStores(): void {
  resetSamples();
  resetRequests();
  notifications.clean();
}

type Feed = (client: Client, signal: AbortSignal) => Promise<void>;

let feedController = new AbortController();
let feedClient: Client | null = null;
/** The stream subscriptions (feeds) that pages have added with `addFeed`. */
const pageFeeds: Feed[] = [];

/**
 * Registers a feed: a function that reads a stream into a store. It runs with the current client, live or recorded, and
 * again whenever the client is replaced.
 */
export function addFeed(feed: Feed): void {
  pageFeeds.push(feed);
  if (feedClient !== null) feed(feedClient, feedController.signal).catch(reportError);
}

/** Aborts all stream subscriptions, clears their data, and restarts them with `client`. */
export function connectFeeds(client: Client): void {
  feedController.abort();
  resetStores();
  // A recording has no progress stream, so nothing else would replace the live progress.
  clusterStore.setState({ progress: null });
  feedController = new AbortController();
  feedClient = client;
  const { signal } = feedController;
  const noInput = (): undefined => undefined;
  signal.addEventListener('abort', client.onConnection(noteConnection));
  const feeds = [
    followJournal(client, signal),
    followSettings(client, signal),
    followSamples(client, signal),
    keepReading(client, 'nodes.usage', noInput, recordUsage, signal),
    keepReading(client, 'cluster.progress', noInput, (progress) => clusterStore.setState({ progress }), signal),
    ...pageFeeds.map((feed) => feed(client, signal)),
  ];
  Promise.all(feeds).catch(reportError);
}
