/** Waits for the cluster to reach a given state. */
import { OrreryError, ReportedError } from '#protocol/errors.ts';
import type { Client, InputOf } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';

export type ClusterUpdate = {
  /** Events since the previous update, in order. */
  events: JournalEvent[];
  snapshot: ClusterSnapshot;
};

/**
 * Waits until `decide` returns true. Calls it first with the current snapshot, then after each batch of journal events
 * newer than `afterSeq`. Throws whatever `decide` throws, `deadline-exceeded` after `limitMs` (if set), or the abort
 * reason of `signal`.
 */
export async function waitFor(
  client: Client,
  options: { afterSeq: number; limitMs?: number; signal?: AbortSignal },
  decide: (update: ClusterUpdate) => boolean,
): Promise<ClusterSnapshot> {
  const controller = new AbortController();
  const timer = options.limitMs === undefined ? undefined : setTimeout(() => controller.abort(), options.limitMs);
  const signal = options.signal ? AbortSignal.any([controller.signal, options.signal]) : controller.signal;
  try {
    const first = await client.call('cluster.picture', undefined, { signal });
    if (decide({ events: [], snapshot: first })) return first;
    for await (const events of client.stream('journal.follow', { afterSeq: options.afterSeq }, signal)) {
      const snapshot = await client.call('cluster.picture', undefined, { signal });
      if (decide({ events, snapshot })) return snapshot;
    }
    throw new OrreryError('disconnected');
  } catch (error) {
    options.signal?.throwIfAborted();
    if (controller.signal.aborted) throw new OrreryError('deadline-exceeded', { ms: options.limitMs ?? 0 });
    throw error;
  } finally {
    clearTimeout(timer);
    controller.abort();
  }
}

/** Timeout for a cluster to become ready. Long, because the node image may have to be built first. */
const START_LIMIT_MS = 900_000;

/** Starts a cluster and resolves when all of it is ready. `onEvents` receives the events in the meantime. */
export async function startAndWait(
  client: Client,
  options: InputOf<'cluster.start'>,
  signal: AbortSignal,
  onEvents: (events: JournalEvent[]) => void = () => undefined,
): Promise<void> {
  const { seq } = await client.call('cluster.picture', undefined, { signal });
  await client.call('cluster.start', options, { signal });
  await waitFor(client, { afterSeq: seq, limitMs: START_LIMIT_MS, signal }, ({ events, snapshot }) => {
    throwIfFailed(events, () => true);
    onEvents(events);
    // Detect a stop from the events, not from the snapshot's phase, which may still be `stopped` from a previous
    // cluster.
    if (events.some(({ body }) => body.type === 'cluster-stopped')) throw new OrreryError('no-cluster');
    return snapshot.phase === 'running';
  });
}

/** Throws if `events` show that a watched node failed or did not become ready in time. */
export function throwIfFailed(events: JournalEvent[], isWatched: (node: string) => boolean): void {
  for (const { body } of events) {
    if (body.type === 'node-not-ready' && isWatched(body.node)) {
      throw new OrreryError('not-ready', { node: body.node, ms: body.waitedMs, awaited: body.awaited });
    }
    if (body.type === 'node-failed' && isWatched(body.node)) {
      throw new ReportedError(body.code, `${body.node}: ${body.reason}`, body.details);
    }
  }
}
