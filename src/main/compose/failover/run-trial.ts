/**
 * Runs one failover trial. Clients start writing, and a fault is injected and held until a new leader accepts writes.
 * The trial then heals the fault, waits for recovery and reads the writes back.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { clauseOf, messageOf } from '#protocol/errors.ts';
import type { StoreSetup } from '#core/compose/failover/advice.ts';
import { nodesOfStore } from '#core/compose/failover/choose-store.ts';
import {
  evaluateTrial,
  hasFailedOver,
  hasWrittenAfterFault,
  leaderClaims,
  trialNotRun,
  type FaultTimes,
  type TrialEvidence,
} from '#core/compose/failover/evaluate-trial.ts';
import { leadersIn } from '#core/compose/failover/health.ts';
import {
  FAILOVER_CLIENTS,
  type FailoverFault,
  type FailoverProgress,
  type FailoverTrial,
  type SettingAdvice,
} from '#core/compose/failover/report.ts';
import { checkHealth, readRoles, waitUntilHealthy, type Health } from './cluster-health.ts';
import { LEADER_FAULTS, type LeaderFault } from './leader-faults.ts';
import { readSettings, type LeaderSettings } from './leader-settings.ts';
import type { StoreUnderTest } from './store-under-test.ts';
import { TrialRecorder } from './trial-recorder.ts';

const POLL_MS = 100;
const FIRST_WRITE_TIMEOUT_MS = 20_000;
/** How long the clients write before the fault. */
const BASELINE_MS = 2_000;
/** How long the fault is held after the new leader has accepted its first write. */
const MARGIN_MS = 3_000;
/** How long the clients get to find a new leader. MongoDB's driver may need one heartbeat of 10 s. */
const DISCOVERY_TIMEOUT_MS = 20_000;
/** Extra lease time, so that a fault does not expire before the trial heals it. */
const LEASE_SLACK_MS = 10_000;
export const RECOVERY_TIMEOUT_MS = 90_000;
/** After the user stops a run, this is how long the cluster gets to recover, so that the test data can be removed. */
const STOPPED_RECOVERY_TIMEOUT_MS = 30_000;
export const STOPPED = 'The run was stopped.';

export type FailoverTrialOptions = {
  fault: FailoverFault;
  leader: string;
  settings: LeaderSettings;
  onStep(step: FailoverProgress['step']): void;
};

/** `health`: the cluster's state after the trial. `warning`: set if the fault could not be undone, with the reason. */
export type TrialResult = { trial: FailoverTrial; health: Health; warning: string | null };

export async function runTrial(test: StoreUnderTest, options: FailoverTrialOptions): Promise<TrialResult> {
  const { session, store } = test;
  const { fault, leader, settings, onStep } = options;
  const recorder = new TrialRecorder(test);
  try {
    onStep('writing');
    const injected = await writeThenInject(test, options, recorder);
    // A string is the reason why the fault was not injected.
    if (typeof injected === 'string') {
      const health = await waitUntilHealthy(session.stores, store, RECOVERY_TIMEOUT_MS, test.signal);
      return { trial: trialNotRun(fault, injected), health, warning: null };
    }
    // The fault's times count from the start of the trial, as the recorded writes and roles do.
    const startMs = injected.startMs - recorder.startedAtMs;
    const inForceMs = injected.inForceMs - recorder.startedAtMs;
    const times: FaultTimes = { startMs, inForceMs, endMs: Infinity };
    const observed = { leader, writes: recorder.writes, roles: recorder.roles, times };
    onStep('holding');
    const disturbance = await hold(test, options, injected, observed).catch((error: unknown) => messageOf(error));
    times.endMs = recorder.nowMs;
    onStep('recovering');
    const warning = await injected.heal();
    // Keep the clients writing until the cluster has recovered, because the old leader may accept writes until it
    // rejoins.
    const isHealed = warning === null;
    const healthWhileWriting = await awaitRecovery(test, isHealed);
    if (healthWhileWriting.problem === null) {
      times.rejoinedMs = recorder.nowMs;
      await pollUntil(test, DISCOVERY_TIMEOUT_MS, () => hasWrittenAfterFault(observed));
    }
    await recorder.stopWrites();
    onStep('reading');
    // Check the cluster's health again after the writes have stopped, so that the final read goes to the current
    // leader.
    const health = healthWhileWriting.problem === null ? await awaitRecovery(test, true) : healthWhileWriting;
    const finalRead = await readBack(test, recorder.key, leader, health);
    const wasCutShort = test.signal.aborted && health.problem !== null;
    const trial = evaluateTrial({
      ...observed,
      setup: setupOf(test, options, injected),
      fault,
      startedAtMs: recorder.startedAtMs,
      durationMs: recorder.nowMs,
      affected: injected.affected,
      // Whatever invalidates the trial: an incomplete recording, interference with the fault, or a stop by the user.
      disturbance: recorder.failure?.message ?? disturbance ?? (wasCutShort ? STOPPED : null),
      unhealthy: health.problem,
      finalRead,
      crashRisk: settings.crashRisk,
      rejoinError: await findRejoinError(test, health),
    });
    return { trial, health, warning };
  } finally {
    await recorder.stopWrites();
    recorder.close();
  }
}

function setupOf(
  test: StoreUnderTest,
  { fault, leader, settings }: FailoverTrialOptions,
  { affected }: LeaderFault,
): StoreSetup {
  const { system, manager, members, monitors } = test.store;
  // A killed container takes its network with it, which cuts off the containers that share it.
  const isCutOff = (node: string) =>
    affected.includes(node) || (fault === 'kill' && test.session.stores.networkOwner(node) === leader);
  return {
    system,
    manager,
    members: members.length,
    monitors: monitors.length,
    monitorsLeft: monitors.filter(({ node }) => !isCutOff(node)).length,
    values: settings.values,
    options: test.options,
  };
}

/**
 * Resolves with whether `isDone` became true before the timeout passed or the run was stopped. Without `isDone`, it is
 * a sleep that ends early if the run is stopped.
 */
async function pollUntil({ signal }: StoreUnderTest, timeoutMs: number, isDone = () => false): Promise<boolean> {
  const untilMs = Date.now() + timeoutMs;
  while (!isDone() && !signal.aborted && Date.now() < untilMs) await delay(POLL_MS);
  return isDone();
}

/**
 * Starts the clients, lets them write for a while, and injects the fault. Resolves with the fault, or with the reason
 * why it was not injected.
 */
async function writeThenInject(
  test: StoreUnderTest,
  options: FailoverTrialOptions,
  recorder: TrialRecorder,
): Promise<LeaderFault | string> {
  const { fault, leader, settings } = options;
  if (fault === 'kill' && settings.restartsEmpty && test.store.manager === null)
    return `Not run: ${leader} has no persistence and nothing would replace it, so it would come back empty and wipe its replicas.`;
  await recorder.start(leader);
  const hasWritten = (client: string) =>
    recorder.writes.some((write) => write.client === client && write.outcome === 'acknowledged');
  const isWriting = await pollUntil(test, FIRST_WRITE_TIMEOUT_MS, () => FAILOVER_CLIENTS.every(hasWritten));
  if (isWriting) await pollUntil(test, BASELINE_MS);
  if (test.signal.aborted) return STOPPED;
  if (!isWriting)
    return `Not run: the healthy cluster acknowledged no write (${recorder.writes.findLast(({ error }) => error)?.error}).`;
  if (leadersIn(await readRoles(test.session.stores, test.store)).join() !== leader)
    return `Not run: ${leader} lost its role before the fault.`;
  const forMs = settings.failoverLimitMs + DISCOVERY_TIMEOUT_MS + MARGIN_MS + LEASE_SLACK_MS;
  return LEADER_FAULTS[fault](test, { leader, forMs, restartsEmpty: settings.restartsEmpty }).catch(
    (error: unknown) => `The fault could not be injected: ${messageOf(error)}`,
  );
}

/**
 * Keeps the fault in force until a new leader accepts writes or the limit passes. Resolves with the reason if something
 * interrupted or interfered with the fault; otherwise null.
 */
async function hold(
  test: StoreUnderTest,
  { leader, settings }: FailoverTrialOptions,
  { id }: LeaderFault,
  observed: Pick<TrialEvidence, 'leader' | 'writes' | 'roles' | 'times'>,
): Promise<string | null> {
  const { session, panel, store, signal } = test;
  const limitAtMs = Date.now() + settings.failoverLimitMs;
  const isElected = await pollUntil(test, settings.failoverLimitMs, () => leaderClaims(observed).length > 0);
  // Wait for the new leader to accept a write. Wait at least until the failover limit, because the store may have to
  // promote a second member if the first promotion fails.
  const leftMs = Math.max(limitAtMs - Date.now(), DISCOVERY_TIMEOUT_MS);
  const hasAcceptedWrite = isElected && (await pollUntil(test, leftMs, () => hasFailedOver(observed)));
  if (hasAcceptedWrite) await pollUntil(test, MARGIN_MS);
  if (signal.aborted) return STOPPED;
  await session.refresh();
  const active = (await panel.call('faults.list', undefined)).map(({ fault }) => fault);
  // A null `id` means a kill, which is not in the list of active faults.
  const isInForce = id === null ? session.find(leader)?.state === 'exited' : active.includes(id);
  if (!isInForce) return id === null ? `${leader} was started again during the trial.` : 'The fault ended early.';
  if (active.some((other) => other !== id)) return 'Another fault was injected during the trial.';
  const ownerOf = (node: string) => session.stores.networkOwner(node);
  // Skip the nodes that share the leader's network namespace, because the fault may affect them too.
  const down = nodesOfStore(store).find(
    (node) => ownerOf(node) !== ownerOf(leader) && session.find(node)?.state !== 'running',
  );
  return down === undefined ? null : `${down} also stopped during the trial.`;
}

/** Reads the settings again if a member did not rejoin, because a restart undoes those that were set at run time. */
async function findRejoinError(
  { session, store, options }: StoreUnderTest,
  { leader, problem }: Health,
): Promise<SettingAdvice | null> {
  if (problem === null || leader === null) return null;
  return readSettings(session.stores, store, leader, options).then(
    ({ loginError }) => loginError,
    () => null,
  );
}

/** Waits until the cluster is healthy. If the fault could not be healed, only checks the health once. */
async function awaitRecovery(
  { session: { stores }, store, signal }: StoreUnderTest,
  isHealed: boolean,
): Promise<Health> {
  if (!isHealed) return checkHealth(stores, store);
  const health = await waitUntilHealthy(stores, store, RECOVERY_TIMEOUT_MS, signal);
  return signal.aborted ? waitUntilHealthy(stores, store, STOPPED_RECOVERY_TIMEOUT_MS) : health;
}

/**
 * Reads the written values back from the leader. If the cluster has not recovered, never reads from the old leader,
 * which may hold writes that it will later discard.
 */
async function readBack(
  test: StoreUnderTest,
  key: string,
  oldLeader: string,
  health: Health,
): Promise<TrialEvidence['finalRead']> {
  const {
    store,
    session: { stores },
  } = test;
  const hasRecovered = health.problem === null;
  const [leader, second] = leadersIn(health.members).filter((node) => hasRecovered || node !== oldLeader);
  if (leader === undefined || second !== undefined) return { error: health.problem ?? 'there is no single leader' };
  try {
    const values = await (await stores.observer(store)).call('readAll', { target: stores.target(store), leader, key });
    // Check that the member is still the leader. If it was deposed during the read, it may have returned stale or
    // partial data.
    const isStillLeader = leadersIn(await readRoles(stores, store)).includes(leader);
    return isStillLeader ? { values: new Set(values) } : { error: `${leader} lost its role meanwhile` };
  } catch (error) {
    return { error: clauseOf(error) };
  }
}
