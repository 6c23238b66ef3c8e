/** The compute scenario under faults: one master, three workers, clients and an operator. */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import type { TaskOutcome } from '../protocol/compute-messages.ts';
import { defaultSettings } from '../master/queue/settings.ts';
import type { MasterSettings } from '../master/queue/settings.ts';
import type { MasterState } from '../master/decisions/core.ts';
import { isFinal } from '../master/queue/task-row.ts';
import { bootMaster } from './adapters/master.ts';
import { bootWorker } from './adapters/worker.ts';
import { BatchClient } from './batch-client.ts';
import { batchesAreAtomic, batchesEndOnce } from './batch-invariants.ts';
import { isPoison, TaskClient } from './task-client.ts';
import {
  acknowledgedSurvives,
  attemptsAreBounded,
  countsReconcile,
  dispatchOnlyToTheReady,
  olderTokensChangeNothing,
  oneKeyOneTask,
  terminalIsFinal,
  tokensHaveOneHolder,
} from './compute-invariants.ts';
import { MASTER } from './master-invariant.ts';
import type { ComputeObservation } from './master-invariant.ts';
import { COMPUTE_SABOTAGES, type ComputeSabotage } from './compute-sabotage.ts';
import { MESSAGE_FAULT_WEIGHTS } from './faults.ts';
import { membersOnlyGrow, stalledMonitorDeclaresNoDeath } from './membership-invariants.ts';
import type { MasterClient } from './master-client.ts';
import { Operator } from './operator-client.ts';
import { ejectedGetNothing, retriesAreBounded, oneResponseInTime } from './request-invariants.ts';
import { defineScenario, type SimContext } from './scenario.ts';

const WORKERS = ['worker-1', 'worker-2', 'worker-3'];
/** Length of the period in which most tasks fail. */
const FAILURE_BURST_MS = 1_500;

/** Shorter timings than in production, so that a few simulated seconds exercise failure detection many times. */
const SIMULATED_SETTINGS: MasterSettings = {
  ...defaultSettings(200),
  phi: { heartbeatIntervalMs: 200, windowSize: 100, sigmaMinMs: 50, pauseMs: 600, thresholdRoute: 8, thresholdDead: 8 },
  tickMs: 100,
  probeTimeoutMs: 200,
  leaseMs: 2_500,
  unreportedLeaseMs: 1_000,
  drainTimeoutMs: 2_000,
  backoffBaseMs: 50,
  backoffCapMs: 500,
  snapshotEvery: 80,
  ejectAfterErrors: 2,
};

export const computeScenario = defineScenario<ComputeObservation, ComputeSabotage>({
  name: 'compute',
  sabotages: COMPUTE_SABOTAGES,
  network: { delayMsMin: 0.1, delayMsMean: 0.6, slowRatio: 0.01, slowMsMax: 60 },
  monitor: MASTER,
  faults: {
    fromMs: 300,
    meanGapMs: 350,
    nodes: [MASTER, ...WORKERS],
    nodesWithDisk: [MASTER],
    mayLoseDisk: [],
    bystanders: [],
    watched: WORKERS,
    downMax: 3,
    triggers: ['settle', 'respond', 'results', 'snapshot', 'run', 'report'],
    weights: {
      kill: 3,
      'kill-after': 3,
      pause: 2,
      partition: 1,
      'one-way': 1,
      ...MESSAGE_FAULT_WEIGHTS,
      delay: 1,
      break: 1,
      'second-dial': 2,
      'disk-stall': 1,
      'disk-full': 0.5,
      suspicion: 1,
    },
  },
  livenessMs: 12_000,
  build(context) {
    const { world, untilMs, observe, broken, count } = context;
    world.addNode(MASTER, bootMaster({ settings: SIMULATED_SETTINGS, observe, sabotage: broken?.master }));
    addWorkers(context);
    let state: MasterState | null = null;
    let clients: MasterClient[] = [];
    return {
      invariants: [
        membersOnlyGrow,
        stalledMonitorDeclaresNoDeath,
        dispatchOnlyToTheReady,
        acknowledgedSurvives,
        tokensHaveOneHolder,
        olderTokensChangeNothing,
        terminalIsFinal,
        attemptsAreBounded,
        oneKeyOneTask,
        countsReconcile,
        oneResponseInTime,
        retriesAreBounded,
        batchesEndOnce,
        batchesAreAtomic,
        ejectedGetNothing,
      ],
      follow(observation) {
        if (observation.role === 'master') state = observation.state;
      },
      begin() {
        const options = (name: string, meanGapMs: number) => ({
          world,
          name,
          master: MASTER,
          untilMs,
          meanGapMs,
          count,
        });
        clients = [
          ...[1, 2, 3, 4].map((number) => new TaskClient(options(`client-${number}`, 150))),
          ...[1, 2, 3].map((number) => new BatchClient(options(`batches-${number}`, 700))),
          new Operator(options('operator', 600)),
        ];
      },
      mustBeSettled: () => mustBeSettled(context, state, clients),
    };
  },
});

function addWorkers({ world, observe, broken }: SimContext<ComputeObservation, ComputeSabotage>): void {
  // Make most tasks fail during one randomly timed period, to trigger worker ejection and exhaust the retry budget.
  const burstFromMs = world.random.split('bad spell').between(500, 4_500);
  const isInBurst = () => world.nowMs >= burstFromMs && world.nowMs < burstFromMs + FAILURE_BURST_MS;
  for (const name of WORKERS) {
    const random = world.random.split(`tasks of ${name}`);
    const worker = bootWorker({
      master: MASTER,
      capacity: 2,
      heartbeatIntervalMs: SIMULATED_SETTINGS.phi.heartbeatIntervalMs,
      reportTimeoutMs: 1_000,
      observe,
      sabotage: broken?.worker,
      execute: ({ task, payload }) =>
        drawAttempt(random, { task, payload, by: `${name} at ${Math.round(world.nowMs)}`, isInBurst: isInBurst() }),
    });
    world.addNode(name, worker);
  }
}

/** Liveness check: after all faults have ended, every task must have finished and every worker must be ready again. */
function mustBeSettled(
  { world, fail: violated }: SimContext<ComputeObservation, ComputeSabotage>,
  state: MasterState | null,
  clients: readonly MasterClient[],
): void {
  const fail = (message: string) => violated('liveness', message);
  if (state === null) throw new Error('the master never started');
  for (const row of state.queue.rows.values()) if (!isFinal(row)) fail(`task ${row.id} is still ${row.state}`);
  for (const name of WORKERS) {
    const health = state.membership.members.get(name)?.health;
    if (health !== 'ready') fail(`${name} is ${health}`);
    if (world.node(name).state !== 'up') fail(`${name} is not up`);
  }
  for (const client of clients) if (!client.isIdle) fail(`${client.name} is still waiting for a response`);
}

/**
 * Draws an attempt's duration and outcome. The result names the worker, so duplicate executions are detectable. A
 * poison task fails on every attempt.
 */
function drawAttempt(
  random: SeededRandom,
  { task, payload, by, isInBurst }: { task: string; payload: unknown; by: string; isInBurst: boolean },
): { serviceMs: number; outcome: TaskOutcome } {
  const serviceMs = random.chance(0.05) ? random.between(200, 2_000) : random.exponential(25);
  const roll = random.next();
  if (isPoison(payload) || roll < (isInBurst ? 0.8 : 0.05))
    return { serviceMs, outcome: { ok: false, error: 'bad luck', retry: true } };
  if (roll < 0.07) return { serviceMs, outcome: { ok: false, error: 'impossible', retry: false } };
  return { serviceMs, outcome: { ok: true, result: `${task} by ${by}` } };
}
