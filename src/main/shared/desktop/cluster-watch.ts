/**
 * Follows the journal to give the tray and the notifications a cluster snapshot. Uses the same reducer as the windows.
 */
import type { Client } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { reduce } from '#core/shared/state/reducer.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';

export type Watcher = {
  onSnapshot(snapshot: ClusterSnapshot): void;
  onEvent(event: JournalEvent, after: ClusterSnapshot): void;
};

/** Passes the current snapshot and then each journal event to `watcher`, until `signal` aborts. */
export async function watchCluster(client: Client, watcher: Watcher, signal: AbortSignal): Promise<void> {
  let snapshot = await client.call('cluster.picture', undefined);
  watcher.onSnapshot(snapshot);
  for await (const events of client.stream('journal.follow', { afterSeq: snapshot.seq }, signal)) {
    for (const event of events) {
      snapshot = reduce(snapshot, event);
      watcher.onEvent(event, snapshot);
    }
    watcher.onSnapshot(snapshot);
  }
}
