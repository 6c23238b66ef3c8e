/** A `Client` backed by a recording, which replays its streams with their original timing. */
import { OrreryError } from '#protocol/errors.ts';
import type {
  CallMethod,
  Client,
  InputOf,
  ItemOf,
  NodeUsage,
  OutputOf,
  SamplePush,
  StreamMethod,
} from '#contract/contract.ts';
import { eventsUntil, type RecordedItem, type Recording } from '#contract/recording.ts';
import { reduceAll } from '#core/shared/state/reducer.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import {
  historyOf,
  keyedHistograms,
  stepFor,
  TIERS,
  type LatencyHistory,
} from '#core/shared/latency/latency-history.ts';

export type Player = {
  client: Client;
  /** Current position, as a timestamp on the recording's clock. */
  atMs(): number;
  /** Advances playback by `ms` and delivers the items recorded in that interval. Returns false at the end. */
  advance(ms: number): boolean;
  /** Jumps to `atMs`. Consumers must then fetch the snapshot again and resubscribe. */
  seek(atMs: number): void;
};

type Listener = (item: RecordedItem) => void;

/**
 * Returns the response to a call whose result does not depend on the playback position. Throws a `recorded` error for
 * calls that a recording cannot serve.
 */
function fixedResponse(recording: Recording, method: CallMethod): unknown {
  switch (method) {
    case 'traces.list':
    case 'cluster.kept':
    case 'projects.examples':
    case 'load.list':
      return [];
    case 'host.info':
      return { host: 'web', version: recording.name, platform: '–', dataFolder: '–' };
    case 'updates.check':
      return { possible: false, available: null };
    case 'cluster.kept-sizes':
    case 'settings.read':
      return {};
    case 'settings.write':
    case 'host.choose-folder':
      return null;
    default:
      if (method in recording.answers) return recording.answers[method];
      throw new OrreryError('recorded');
  }
}

export function createPlayer(recording: Recording): Player {
  const listeners = new Set<Listener>();
  let atMs = recording.startedAtMs;
  const past = (): JournalEvent[] => eventsUntil(recording, atMs);

  const respond = (method: CallMethod, input: unknown): unknown => {
    switch (method) {
      case 'cluster.picture':
        return reduceAll(past());
      case 'journal.page': {
        const { beforeSeq, limit } = input as InputOf<'journal.page'>;
        const events = past().filter(({ seq }) => beforeSeq === null || seq < beforeSeq);
        return events.slice(-limit).reverse();
      }
      case 'journal.between': {
        const { fromMs, toMs, limit } = input as InputOf<'journal.between'>;
        return past()
          .filter((event) => event.atMs >= fromMs && event.atMs <= toMs)
          .slice(-limit);
      }
      case 'latency.history':
        return latencyOf(recording, input as InputOf<'latency.history'>);
      default:
        return fixedResponse(recording, method);
    }
  };

  return {
    atMs: () => atMs,
    advance(ms) {
      const before = atMs;
      atMs = Math.min(recording.endedAtMs, atMs + ms);
      for (const item of recording.items)
        if (item.atMs > before && item.atMs <= atMs) for (const listener of listeners) listener(item);
      return atMs < recording.endedAtMs;
    },
    seek(to) {
      atMs = Math.max(recording.startedAtMs, Math.min(recording.endedAtMs, to));
    },
    client: {
      async call<M extends CallMethod>(method: M, input: InputOf<M>): Promise<OutputOf<M>> {
        return structuredClone(respond(method, input)) as OutputOf<M>;
      },
      stream<M extends StreamMethod>(method: M, _: InputOf<M>, signal: AbortSignal): AsyncIterable<ItemOf<M>> {
        const extract = extractorFor(method);
        // Metric streams first replay the preceding minute, to fill the charts. The journal stream does not, because
        // consumers fetch past events with `journal.page`.
        const backfills = method !== 'journal.follow';
        const before = recording.items.filter(
          (item) => backfills && item.atMs <= atMs && item.atMs > atMs - BACKFILL_MS,
        );
        const queue = before.map(extract).filter((extracted) => extracted !== null);
        return follow(listeners, extract, signal, queue) as AsyncIterable<ItemOf<M>>;
      },
      onConnection(listener) {
        listener(true);
        return () => {};
      },
      close: () => listeners.clear(),
    },
  };
}

const BACKFILL_MS = 60_000;

/** Implements `latency.history` from the recorded samples. */
function latencyOf({ items }: Recording, query: InputOf<'latency.history'>): LatencyHistory {
  const { fromMs, toMs } = query;
  const pushes = items.flatMap((item) => ('samples' in item ? item.samples : []));
  const rows = pushes
    .filter(({ receivedAtMs }) => receivedAtMs >= fromMs && receivedAtMs <= toMs)
    .flatMap(({ sample, monitor, receivedAtMs }) =>
      keyedHistograms(sample, monitor).map(({ key, buckets }) => ({ ...key, startMs: receivedAtMs, counts: buckets })),
    );
  return historyOf(rows, query, stepFor(toMs - fromMs, TIERS[0]));
}

type StreamItem = JournalEvent[] | SamplePush[] | NodeUsage[];

/**
 * Returns a function that extracts the data for the stream `method` from a recorded item. That function returns null if
 * the item belongs to another stream.
 */
function extractorFor(method: StreamMethod): (item: RecordedItem) => StreamItem | null {
  return (item) => {
    if (method === 'journal.follow') return 'events' in item ? item.events : null;
    if (method === 'samples.follow') return 'samples' in item ? item.samples : null;
    if (method === 'nodes.usage') return 'usage' in item ? item.usage : null;
    return null;
  };
}

/**
 * Yields the items in `queue`, then new items as playback reaches them, until `signal` aborts. `extract` selects the
 * items that belong to this stream.
 */
async function* follow(
  listeners: Set<Listener>,
  extract: (item: RecordedItem) => StreamItem | null,
  signal: AbortSignal,
  queue: StreamItem[],
): AsyncGenerator<StreamItem> {
  let wake = (): void => {};
  const listener: Listener = (item) => {
    const extracted = extract(item);
    if (extracted === null) return;
    queue.push(extracted);
    wake();
  };
  listeners.add(listener);
  const stop = (): void => wake();
  signal.addEventListener('abort', stop);
  try {
    while (!signal.aborted) {
      const next = queue.shift();
      if (next) yield next;
      else await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    listeners.delete(listener);
    signal.removeEventListener('abort', stop);
  }
}
