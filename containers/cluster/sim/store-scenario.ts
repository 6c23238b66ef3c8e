/**
 * The store scenario: one headnode, five datanodes and three clients run under random faults. The invariants are
 * checked throughout. At the end, the clients' history must be linearizable and every shard must be fully replicated.
 */
import { checkRegisterHistory, type RegisterOperation } from '../../shared/algorithms/register-history.ts';
import { decodeLogEntry } from '../datanode/recovery-core.ts';
import { DATANODE_DEFAULTS, type DatanodeState } from '../datanode/types.ts';
import type { HeadnodeEntry, HeadnodeState } from '../headnode/types.ts';
import { bootDatanode } from './adapters/datanode.ts';
import { bootHeadnode, type HeadnodeSimulation } from './adapters/headnode.ts';
import { MESSAGE_FAULT_WEIGHTS } from './faults.ts';
import { defineScenario, type SimContext } from './scenario.ts';
import { bootStoreClient } from './store-client.ts';
import { HEADNODE, replicasAgree, StoreLedger, viewsAreValid, writesNeedEnoughReplicas } from './store-invariants.ts';
import type { StoreObservation } from './store-invariants.ts';
import { nameOf } from './store-shadow.ts';
import { STORE_SABOTAGES, type StoreSabotage } from './store-sabotage.ts';

const DATANODES = ['datanode-1', 'datanode-2', 'datanode-3', 'datanode-4', 'datanode-5'];
const CLIENTS = ['client-1', 'client-2', 'client-3'];
const KEYS = ['apple', 'kiwi', 'mango', 'plum'];
const SHARDS = 2;
const REPLICAS = 3;
const MIN_IN_SYNC = 2;
/** How long clients keep running after the faults end, so that the history includes reads of the final state. */
const FINAL_READS_MS = 6_000;
const HEARTBEAT_MS = 200;

const HEADNODE_OPTIONS: HeadnodeSimulation['options'] = {
  node: HEADNODE,
  shards: SHARDS,
  replicas: REPLICAS,
  minInSync: MIN_IN_SYNC,
  rereplicationDelayMs: 400,
  heartbeatIntervalMs: HEARTBEAT_MS,
  phi: {
    heartbeatIntervalMs: HEARTBEAT_MS,
    windowSize: 100,
    sigmaMinMs: 50,
    pauseMs: 600,
    thresholdRoute: 8,
    thresholdDead: 8,
  },
  settleMs: 100,
  settleShortMs: 500,
  lagToleranceMs: 800,
  transferTimeoutMs: 3_000,
  transferStalledMs: 1_500,
  drainTimeoutMs: 3_000,
};

type StoreStage = SimContext<StoreObservation, StoreSabotage>;
type ObservedStates = { headnode: HeadnodeState | null; datanodes: Map<string, DatanodeState> };

export const storeScenario = defineScenario<StoreObservation, StoreSabotage>({
  name: 'store',
  sabotages: STORE_SABOTAGES,
  network: { delayMsMin: 0.1, delayMsMean: 0.8, slowRatio: 0.01, slowMsMax: 80 },
  monitor: HEADNODE,
  faults: {
    fromMs: 500,
    meanGapMs: 300,
    nodes: [HEADNODE, ...DATANODES],
    nodesWithDisk: [HEADNODE, ...DATANODES],
    mayLoseDisk: [HEADNODE, ...DATANODES],
    bystanders: CLIENTS,
    watched: DATANODES,
    downMax: 4,
    triggers: [
      'announce',
      'adopted',
      'learned',
      'reconciled',
      'done',
      'ack',
      'add',
      'reconcile',
      'confirmed',
      'learn-begin',
    ],
    weights: {
      kill: 3,
      'kill-after': 4,
      pause: 2,
      partition: 2,
      'one-way': 2,
      ...MESSAGE_FAULT_WEIGHTS,
      delay: 2,
      break: 1,
      'second-dial': 2,
      'disk-stall': 1,
      'disk-full': 0.5,
      'lost-disk': 0.5,
      suspicion: 2,
    },
  },
  livenessMs: 15_000,
  build(stage) {
    const ledger = new StoreLedger(MIN_IN_SYNC);
    const history: RegisterOperation[] = [];
    const states: ObservedStates = { headnode: null, datanodes: new Map() };
    addHeadnode(stage, ledger);
    for (const name of DATANODES) addDatanode(stage, ledger, name);
    for (const name of CLIENTS) addClient(stage, history, name);
    return {
      invariants: [viewsAreValid(ledger), replicasAgree(ledger), writesNeedEnoughReplicas(ledger)],
      follow(observation) {
        if (observation.role === 'headnode') states.headnode = observation.state;
        if (observation.role === 'datanode') states.datanodes.set(observation.node, observation.state);
      },
      freedDisk(node) {
        // Restart the datanode, because it stays read-only after its disk was full.
        if (node !== HEADNODE) stage.world.node(node).kill({ isSilent: false, reason: 'restarted for its disk' });
      },
      mustBeSettled() {
        for (const { key, result, operations } of checkRegisterHistory(history, 500_000))
          if (result !== 'linearizable')
            stage.fail('linearizable', `${result}: history of ${key} (${operations} operations)`);
        mustBeHealed(stage, ledger, states);
      },
    };
  },
});

function addHeadnode({ world, observe, broken }: StoreStage, ledger: StoreLedger): void {
  const headnode = bootHeadnode({
    options: HEADNODE_OPTIONS,
    probeTimeoutMs: 200,
    snapshotEntries: 40,
    observe,
    sabotage: broken?.headnode,
  });
  world.addNode<HeadnodeEntry>(HEADNODE, headnode, {
    onDurable(entries) {
      for (const entry of entries) if (entry.kind === 'views') ledger.viewsSynced(entry.views);
    },
  });
}

function addDatanode({ world, observe, broken }: StoreStage, ledger: StoreLedger, name: string): void {
  const datanode = bootDatanode({
    settings: {
      ...DATANODE_DEFAULTS,
      minInSync: MIN_IN_SYNC,
      resendAfterMs: 200,
      ackTimeoutMs: 400,
      // Small chunks, so that a transfer needs several of them.
      chunkBytes: 200,
      chunkOperations: 5,
    },
    headnode: HEADNODE,
    heartbeatIntervalMs: HEARTBEAT_MS,
    tickMs: 50,
    snapshotEntries: 60,
    observe,
    sabotage: broken?.datanode,
    rebuilt: broken?.rebuilt,
  });
  world.addNode<Uint8Array>(name, datanode, {
    onDurable: (entries) => ledger.synced(name, entries.map(decodeLogEntry)),
    onWiped: () => ledger.wiped(name),
  });
}

function addClient({ world, untilMs, count, fail }: StoreStage, history: RegisterOperation[], name: string): void {
  const client = bootStoreClient({
    headnode: HEADNODE,
    shards: SHARDS,
    keys: KEYS,
    meanGapMs: 40,
    untilMs: untilMs + FINAL_READS_MS,
    random: world.random.split(`operations of ${name}`),
    nowMs: () => world.nowMs,
    history,
    count,
    wrong: (message) => fail('damage is never served', message),
  });
  world.addNode(name, client);
}

/** Liveness: every shard is fully replicated, replicas are identical, and every datanode is ready. */
function mustBeHealed(
  { fail: reportViolation }: StoreStage,
  ledger: StoreLedger,
  { headnode, datanodes }: ObservedStates,
): void {
  const fail = (message: string) => reportViolation('replicas heal', message);
  const { views, members } = headnode ?? { views: new Map(), members: new Map() };
  // A headnode that lost its disk rebuilds the shards' membership from the datanodes' reports. If that fails, it must
  // wait for the operator (see headnode/rebuild-core.ts), so the store is allowed to stay unhealed.
  if (headnode?.isLogLost === true && headnode.waitingFor.includes('all datanodes')) return;
  if (views.size !== SHARDS) fail(`${views.size} of ${SHARDS} shards have a view`);
  for (const name of DATANODES)
    if (members.get(name)?.health !== 'ready') fail(`${name} is ${members.get(name)?.health}`);
  for (const view of views.values()) {
    // A disk loss can destroy a shard's last replica. The shard then has no members, which is correct: it must stay
    // unavailable instead of coming back empty.
    if (view.members.length === 0 && ledger.wipedNodes.size > 0) continue;
    if (view.members.length !== REPLICAS) fail(`shard ${view.shard} has ${view.members.length} of ${REPLICAS} members`);
    const replicaStates = view.members.map((name: string) => {
      const shard = datanodes.get(name)?.shards.get(view.shard);
      if (shard === undefined || shard.committed !== shard.last)
        return `${name}: committed ${shard?.committed} of ${shard?.last} entries`;
      return `${shard.committed}: ${[...shard.records.values()].map(nameOf).toSorted().join()}`;
    });
    if (new Set(replicaStates).size !== 1) fail(`replicas of shard ${view.shard} differ: ${replicaStates.join(' | ')}`);
  }
}
