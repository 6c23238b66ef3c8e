/** What "Run step" does in each step of the tour. */
import { killNodes, spawnNodes, startDemoLoad, withErrorNotice } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { healFaults, partition } from '../../shared/fault-actions.ts';
import { clusterStore, readyNodes, untilSnapshot } from '../../shared/stores/cluster-store.ts';
import { openPage, showTab } from '../../shared/stores/navigation-store.ts';
import { rateOf } from '../../shared/stores/samples-store.ts';
import { selectNodes } from '../../shared/stores/selection-store.ts';
import { noteChange } from './restore.ts';
import { datanodesToAdd, isReadyForRepair, type TourStep } from './tour-steps.ts';

/** Number of sample records for the repair step, enough to put some in every shard. */
export const SAMPLE_RECORDS = 500;

const spawnWorker = async (): Promise<string | undefined> => (await spawnNodes('worker', 1))[0];

/**
 * The action that performs each tour step. `node` is the step's target. `signal` aborts when the step is over or has
 * timed out.
 */
export const STEP_ACTIONS: Record<TourStep, (node: string | undefined, signal: AbortSignal) => Promise<unknown>> = {
  spawn: () => noteChange('spawn', spawnWorker()),
  load: () => noteChange('load', startDemoLoad()),
  kill,
  partition: isolate,
  heal: () => healFaults('all'),
  repair: (node, signal) => withErrorNotice(() => killDatanode(node, signal)),
};

/**
 * Returns the node that a step acts on, if any. For `kill` it is the busiest worker, so that the failover is visible.
 */
export function targetOf(step: TourStep | undefined): string | undefined {
  if (step === 'kill') return readyNodes('worker').sort((a, b) => rateOf('master', b) - rateOf('master', a))[0];
  if (step === 'partition') return readyNodes('datanode').at(-1);
  return step === 'repair' ? readyNodes('datanode')[0] : undefined;
}

async function kill(node: string | undefined): Promise<void> {
  if (node === undefined) return;
  const killed = killNodes([node]).then(() => node);
  await noteChange('kill', killed);
}

/**
 * Cuts a node off from the network and opens its overview, which shows the failure detector's suspicion level rising.
 */
async function isolate(node: string | undefined): Promise<void> {
  if (node === undefined) return;
  openPage('topology');
  selectNodes([node]);
  showTab('overview');
  await noteChange('fault', partition([node], null));
}

/**
 * Waits until the other datanodes can take over the replicas of `node`, adding datanodes if needed. Then stores sample
 * records and kills `node`. The records are removed when `signal` aborts.
 */
async function killDatanode(node: string | undefined, signal: AbortSignal): Promise<void> {
  if (node === undefined) return;
  openPage('topology');

  const toAdd = datanodesToAdd(clusterStore.getState().snapshot, node);
  if (toAdd > 0) await spawnNodes('datanode', toAdd);
  await untilSnapshot((snapshot) => isReadyForRepair(snapshot, node), signal);
  if (signal.aborted) return;
  // The stream yields once the records are stored, and then stays open until `signal` aborts.
  for await (const _ of getClient().stream('demo.records', { count: SAMPLE_RECORDS }, signal)) await kill(node);
}
