/** Remembers what the tour's steps changed, and undoes it when the tour is closed. */
import type { JournalBody } from '#core/shared/state/journal.ts';
import { callPanel, removeNodes, respawnNodes } from '../../shared/actions.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { changeOf, restorationOf, type TourStep } from './tour-steps.ts';

/** The steps that were run or completed. `after` is the journal position at which the step began. */
let performed: { step: TourStep; after: number; run: string | null; change: JournalBody | undefined }[] = [];

/** Looks up the changes early, because the window keeps only recent events. */
function findChanges(): void {
  const { events } = clusterStore.getState();
  for (const one of performed)
    one.change ??= changeOf(
      one.step,
      events.filter(({ seq }) => seq > one.after),
    );
}

export function notePerformed(step: TourStep, after: number): void {
  performed.push({ step, after, run: clusterStore.getState().snapshot.run, change: undefined });
  findChanges();
}

export async function restoreCluster(): Promise<void> {
  findChanges();
  const { snapshot, events } = clusterStore.getState();
  const changes = performed.flatMap(({ run, change }) => (run === snapshot.run && change) || []);
  performed = [];
  const { stopsLoad, heal, remove, respawn } = restorationOf(changes, snapshot, events);
  await Promise.all([
    stopsLoad && callPanel('load.stop', undefined),
    ...heal.map((fault) => callPanel('faults.heal', { fault })),
    respawn.length > 0 && respawnNodes(respawn),
    remove.length > 0 && removeNodes(remove),
  ]);
}
