/**
 * Runs one failover trial per fault on the store of an open project. Afterwards, removes the faults, the clients and
 * the test data.
 */
import { messageOf, OrreryError } from '#protocol/errors.ts';
import { TEST_NAMESPACE, type ClientOptions, type StoreSettings } from '#protocol/store-client.ts';
import type { FailoverStart } from '#contract/failover-schema.ts';
import { nodesOfStore } from '#core/failover/choose-store.ts';
import { outcomeOf, trialNotRun } from '#core/failover/evaluate-trial.ts';
import { leadersIn } from '#core/failover/health.ts';
import { flagsOf } from '#core/failover/launch.ts';
import type { FailoverProgress, FailoverReport } from '#core/failover/report.ts';
import type { ReplicatedStore } from '#core/failover/store.ts';
import type { ProjectStores } from '../store-client/project-stores.ts';
import type { StoreClient } from '../store-client/store-client.ts';
import { lockForRun } from '../store/project-lock.ts';
import { checkHealth, type Health } from './cluster-health.ts';
import { findStore } from './find-store.ts';
import { runTrial, STOPPED } from './run-trial.ts';
import type { FailoverHost, StoreUnderTest } from './store-under-test.ts';

/**
 * Receives the progress of a run. `report` contains the trials finished so far, and is null until the store has been
 * found.
 */
export type FailoverListener = (progress: FailoverProgress, report: FailoverReport | null) => void;

/**
 * Runs the test and returns its report. Throws if no trial could begin, for example with `no-replicated-store` or
 * `consent-required`.
 */
export async function runFailover(
  host: FailoverHost,
  start: FailoverStart,
  listener: FailoverListener,
): Promise<FailoverReport> {
  const { stores } = host.session;
  const { faults, service, user, password, clientOptions: options } = start;
  const login = { ...(user !== undefined && { user }), ...(password !== undefined && { password }) };
  const startedAtMs = Date.now();
  const announce = (step: FailoverProgress['step']) =>
    listener({ step, fault: null, leader: null, done: 0, of: faults.length }, null);
  const releaseLock = lockForRun(await host.panel.call('cluster.picture', undefined));
  const clients: StoreClient[] = [];
  try {
    announce('detecting');
    const { store, health } = await findStore(host, { service, login }, () => announce('waiting'));
    await checkPermitted(stores, store, health.leader, start);
    const { values } = await readSettings(stores, store, health.leader, options);
    const report: FailoverReport = {
      project: host.session.project.name,
      system: store.system,
      product: store.product,
      version: store.version,
      manager: store.manager,
      members: health.members.map(({ node, role }) => ({ node, role })),
      sentinels: store.system === 'redis' ? store.monitors.map(({ node }) => node) : [],
      settings: Object.fromEntries(
        Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
      ),
      clientOptions: options,
      startedAtMs,
      durationMs: 0,
      trials: [],
      leaderNow: null,
      warnings: [],
      outcome: 'inconclusive',
    };
    const startWriter = async () => {
      const client = await stores.startClient(nodesOfStore(store));
      clients.push(client);
      return client;
    };
    const writers = { 'client-1': await startWriter(), 'client-2': await startWriter() };
    host.signal.throwIfAborted();
    await runTrials({ ...host, store, writers, options, login }, start, health, report, listener);
    return { ...report, durationMs: Date.now() - startedAtMs, outcome: outcomeOf(report.trials, report.warnings) };
  } finally {
    await Promise.all(clients.map((client) => client.close()));
    releaseLock();
  }
}

/** Throws `bad-usage` for invalid client options, and `consent-required` if the user's data would be at risk. */
async function checkPermitted(
  stores: ProjectStores,
  store: ReplicatedStore,
  leader: string,
  start: FailoverStart,
): Promise<void> {
  const [observer, target, { product }] = [await stores.observer(store), stores.target(store), store];
  const invalid = await observer.call('checkOptions', { target, leader, options: start.clientOptions });
  if (invalid !== null)
    throw new OrreryError('bad-usage', { reason: `Invalid client option for ${product}: ${invalid}` });
  if (start.acceptsDataLoss) return;
  // `data` describes the user data in the store, or is null if there is none. If the check fails, assume that there is
  // data. The fallback text becomes part of the `consent-required` message.
  const data = await observer.call('userData', { target, leader }).catch(() => 'or Orrery could not check for any');
  if (data !== null)
    throw new OrreryError('consent-required', {
      product,
      nodes: store.members.map(({ node }) => node).join(', '),
      data,
    });
}

async function readSettings(
  stores: ProjectStores,
  store: ReplicatedStore,
  leader: string,
  options: ClientOptions,
): Promise<StoreSettings> {
  const launch = await stores.launchOf(leader);
  const input = { target: stores.target(store), leader, options, flags: flagsOf(launch) };
  const settings = await (await stores.observer(store)).call('settings', input);
  // Redis on a tmpfs also restarts empty, because its append-only file is lost when the container stops.
  return { ...settings, restartsEmpty: settings.restartsEmpty || (store.system === 'redis' && launch.hasTmpfs) };
}

/**
 * Runs one trial per fault and removes the test data. Adds the trials, the warnings and the final leader to `report`.
 */
async function runTrials(
  test: StoreUnderTest,
  start: FailoverStart,
  initial: Health,
  report: FailoverReport,
  listener: FailoverListener,
): Promise<void> {
  const {
    store,
    options,
    signal,
    session: { stores },
  } = test;
  const { faults } = start;
  const announce = (progress: Pick<FailoverProgress, 'step' | 'fault' | 'leader'>) =>
    listener({ ...progress, done: report.trials.length, of: faults.length }, { ...report, trials: [...report.trials] });
  let health = initial;
  for (const fault of faults) {
    const { leader, problem } = health;
    if (signal.aborted || problem !== null || leader === null) {
      report.trials.push(trialNotRun(fault, signal.aborted ? STOPPED : 'Not run: the cluster had not recovered.'));
      continue;
    }
    try {
      // Repeat the check for user data, because an application may have written to an empty store in the meantime.
      await checkPermitted(stores, store, leader, start);
      await (await stores.observer(store)).call('prepare', { target: stores.target(store), leader });
      const settings = await readSettings(stores, store, leader, options);
      const result = await runTrial(test, {
        fault,
        leader,
        settings,
        onStep: (step) => announce({ step, fault, leader }),
      });
      report.trials.push(result.trial);
      if (result.warning !== null) report.warnings.push(result.warning);
      health = result.health;
    } catch (error) {
      report.trials.push(trialNotRun(fault, messageOf(error)));
      health = await checkHealth(stores, store).catch((cause: unknown) => ({
        members: [],
        leader: null,
        problem: messageOf(cause),
      }));
    }
  }
  announce({ step: 'cleaning', fault: null, leader: null });
  report.leaderNow = health.leader;
  if (health.problem !== null) report.warnings.push(`The cluster has not recovered: ${health.problem}.`);
  if (!(await removeTestData(test, leadersIn(health.members))))
    report.warnings.push(`The test data (${TEST_NAMESPACE}) could not be removed. The next run removes it.`);
}

/**
 * Asks every member that claims to be the leader to remove the test data. Returns false if there is no such member or a
 * removal fails.
 */
async function removeTestData(
  { session: { stores }, store }: StoreUnderTest,
  leaders: readonly string[],
): Promise<boolean> {
  const removals = leaders.map(async (leader) =>
    (await stores.observer(store)).call('cleanUp', { target: stores.target(store), leader }),
  );
  return leaders.length > 0 && (await Promise.allSettled(removals)).every(({ status }) => status === 'fulfilled');
}
