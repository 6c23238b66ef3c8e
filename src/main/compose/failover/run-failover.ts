/**
 * Runs one failover trial per fault on the store of an open project. Afterwards, removes the faults, the clients and
 * the test data.
 */
import { messageOf, OrreryError } from '#protocol/errors.ts';
import { TEST_NAMESPACE } from '#protocol/store-client.ts';
import type { FailoverStart } from '#contract/failover-schema.ts';
import { nodesOfStore } from '#core/compose/failover/choose-store.ts';
import { faultNotes, missingMembers, scopeNotes } from '#core/compose/failover/coverage.ts';
import { outcomeOf, trialNotRun } from '#core/compose/failover/evaluate-trial.ts';
import { leadersIn } from '#core/compose/failover/health.ts';
import type { GivenLogins } from '#core/compose/failover/launch.ts';
import type { FailoverProgress, FailoverReport, SettingAdvice } from '#core/compose/failover/report.ts';
import type { ReplicatedStore } from '#core/compose/failover/store.ts';
import type { ProjectStores } from '../store-client/project-stores.ts';
import type { StoreClient } from '../store-client/store-client.ts';
import { lockForRun } from '../../shared/store/project-lock.ts';
import { checkHealth, type Health } from './cluster-health.ts';
import { findStore } from './find-store.ts';
import { describeContainers, readSettings } from './leader-settings.ts';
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
  const { faults, service, clientOptions: options } = start;
  const login = loginsOf(start);
  const startedAtMs = Date.now();
  const announce = (step: FailoverProgress['step']) =>
    listener({ step, fault: null, leader: null, done: 0, of: faults.length }, null);
  const releaseLock = lockForRun(await host.panel.call('cluster.picture', undefined));
  const clients: StoreClient[] = [];
  try {
    announce('detecting');
    const { store, health, detection } = await findStore(host, { service, login }, () => announce('waiting'));
    const { leader, problem } = health;
    const notReady = (reason: string | null) => new OrreryError('store-not-ready', { reason: reason ?? '' });
    if (leader === null) throw notReady(problem);
    const settings = await readSettings(stores, store, leader, options).catch((error: unknown) =>
      Promise.reject(problem === null ? error : notReady(problem)),
    );
    const { loginError, downPeers = [] } = settings;
    const scope = { store, detection, downPeers, containers: await describeContainers(host.session) };
    const report: FailoverReport = {
      ...emptyReport(store, health, settings.values),
      project: host.session.project.name,
      clientOptions: options,
      startedAtMs,
      notes: scopeNotes(scope),
    };
    const finished = (): FailoverReport => ({
      ...report,
      durationMs: Date.now() - startedAtMs,
      outcome: outcomeOf(report),
    });
    if (loginError !== null) {
      const reason = 'Not run: a member could not rejoin afterwards.';
      report.trials = faults.map((fault) => ({
        ...trialNotRun(fault, reason),
        verdict: 'misconfigured',
        advice: loginError,
      }));
      addFindings(report, loginError, settings.crashRisk);
      return finished();
    }
    const obstacle = problem ?? missingMembers(scope, service !== undefined);
    if (obstacle !== null) throw notReady(obstacle);
    await checkPermitted(stores, store, leader, start);
    const startWriter = async () => {
      const client = await stores.startClient(nodesOfStore(store));
      clients.push(client);
      return client;
    };
    const writers = { 'client-1': await startWriter(), 'client-2': await startWriter() };
    host.signal.throwIfAborted();
    await runTrials({ ...host, store, writers, options, login }, start, health, report, listener);
    return finished();
  } finally {
    await Promise.all(clients.map((client) => client.close()));
    releaseLock();
  }
}

function loginsOf({ user, password, sentinelUser, sentinelPassword }: FailoverStart): GivenLogins {
  const sentinel = {
    ...(sentinelUser && { user: sentinelUser }),
    ...(sentinelPassword && { password: sentinelPassword }),
  };
  return {
    ...(user && { user }),
    ...(password && { password }),
    ...(Object.keys(sentinel).length > 0 && { sentinel }),
  };
}

function emptyReport(
  store: ReplicatedStore,
  { members, leader }: Health,
  values: Record<string, string | undefined>,
): Omit<FailoverReport, 'project' | 'clientOptions' | 'startedAtMs' | 'notes'> {
  return {
    system: store.system,
    product: store.product,
    version: store.version,
    manager: store.manager,
    members: members.map(({ node, role }) => ({ node, role })),
    sentinels: store.system === 'redis' ? store.monitors.map(({ node }) => node) : [],
    settings: Object.fromEntries(
      Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
    ),
    durationMs: 0,
    trials: [],
    leaderNow: leader,
    findings: [],
    warnings: [],
    outcome: 'inconclusive',
  };
}

/** Adds each finding once, although every trial reads the settings of its own leader. */
function addFindings(report: FailoverReport, ...findings: (SettingAdvice | null)[]): void {
  for (const finding of findings)
    if (finding !== null && !report.findings.some(({ setting }) => setting === finding.setting))
      report.findings.push(finding);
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
      addFindings(report, settings.crashRisk);
      const result = await runTrial(test, {
        fault,
        leader,
        settings,
        onStep: (step) => announce({ step, fault, leader }),
      });
      report.trials.push(result.trial);
      if (fault === 'kill' && result.trial.verdict === 'safe')
        report.notes = [...new Set([...report.notes, ...faultNotes(settings)])];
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
