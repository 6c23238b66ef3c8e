/** Remembers what "Run step" changed, and undoes it when the tour is closed. What the user did by hand stays. */
import { callPanel, removeNodes, respawnNodes } from '../../shared/actions.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { restorationOf, type Change } from './tour-steps.ts';

let performed: { run: string | null; change: Promise<Change | undefined> }[] = [];

/** Notes a change that is being made. `id` resolves with its subject, or with undefined if it failed. */
export async function noteChange(kind: Change['kind'], id: Promise<string | undefined>): Promise<void> {
  const change = id.then((made) => (made === undefined ? undefined : { kind, id: made }));
  performed.push({ run: clusterStore.getState().snapshot.run, change });
  await change;
}

export async function restoreCluster(): Promise<void> {
  const ofThisRun = performed.filter(({ run }) => run === clusterStore.getState().snapshot.run);
  performed = [];
  const changes = (await Promise.all(ofThisRun.map(({ change }) => change))).filter((change) => change !== undefined);
  if (changes.length === 0) return;
  // The window's snapshot may not show the last change yet.
  const snapshot = await callPanel('cluster.picture', undefined);
  if (snapshot === undefined) return;
  const { stopsLoad, heal, remove, respawn } = restorationOf(changes, snapshot, clusterStore.getState().events);
  await Promise.all([
    stopsLoad && callPanel('load.stop', undefined),
    ...heal.map((fault) => callPanel('faults.heal', { fault })),
    respawn.length > 0 && respawnNodes(respawn),
    remove.length > 0 && removeNodes(remove),
  ]);
}
