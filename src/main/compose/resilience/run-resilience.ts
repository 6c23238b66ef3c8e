/** The shell of a resilience run: feeds the runner with what the project reports, and executes its effects. */
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { RequestOffer, ResilienceStart } from '#contract/resilience-schema.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { Runner, type Input, type RunnerOptions } from '#core/compose/resilience/runner/runner.ts';
import type { FaultName, RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import { buildReport } from '#core/compose/resilience/result/build-report.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { lockForRun } from '../../shared/store/project-lock.ts';
import type { OutsideGuard } from '../outside/outside-guard.ts';
import { guardRun, type RunOptions } from './guarded-run.ts';
import { awaitReady } from './await-ready.ts';
import { Effects } from './effects.ts';
import { findRequests } from './find-requests.ts';
import { identifyCallers, weakConnections } from './identify-callers.ts';
import { readLogs } from './log-reader.ts';
import { LearnedLogin } from './learned-login.ts';
import { LearnedSupplies } from './learned-supply.ts';
import type { LearnedWorkload } from './learning-service.ts';
import { startTraffic, type Project, type TrafficOptions } from './synthetic-traffic.ts';
import { recordingObserver } from './synthetic-traffic-observer.ts';

/** The runner looks at the traffic this often, and whenever an effect has ended. */
const STEP_MS = 250;
/** Above this load average per core, waits for the CPU are comparable to a short backoff. Windows reports no load. */
export const MAX_LOAD_PER_CORE = 4;
const MAX_STALL_MS = 5_000;
const LOAD_SAMPLE_MS = 2_000;
/** How long the containers' memory is sampled at the start. */
const USAGE_MS = 4_000;

export type ResilienceOptions = RunnerOptions & {
  client: Client;
  signal: AbortSignal;
  faults: readonly FaultName[];
  /** Requests to repeat throughout the run, such as `GET web:8000/orders`. */
  requests: readonly (string | RequestSpec)[];
  /** Further requests, whose login can be renewed. */
  learned?: LearnedWorkload | null;
  /** Requests that show data outside the stores. The report says that this data is not tested. */
  reads?: readonly (string | RequestSpec)[] | undefined;
  /** Tables and keys that experiments do not compare, such as `db: events`. */
  ignoredDestinations?: readonly string[] | undefined;
  expected?: TrafficOptions['expected'];
  rate?: TrafficOptions['rate'];
  arrivalMs?: ResilienceStart['arrivalMs'];
  storeLogin?: ResilienceStart['storeLogin'];
  /** Watches for calls that leave the project, and applies the policy `outside` to them. */
  guard?: OutsideGuard;
  outside?: ResilienceStart['outside'];
  /** Added to the report. */
  notes?: readonly ResilienceMessage[];
  /** Receives the links that the search for requests saw. */
  onOffer?(offer: RequestOffer): void;
  /** The connections to test, such as `api -> store`. An empty list selects all. */
  only: readonly string[];
  onProgress(progress: ResilienceProgress): void;
  /** Receives the texts of unusual log lines by their keys. */
  logTexts?: Map<string, string>;
  /** Receives the recording as it grows. */
  onEvents?(events: readonly RecordedEvent[]): void;
};

/**
 * Runs a resilience test and returns its report. If `signal` aborts after the observation, restores the project and
 * returns a partial report. If it aborts earlier, rejects. Throws `no-project`, `project-unwell`, `no-traffic`,
 * `bad-usage`, `run-in-progress`.
 */
export async function runResilience(options: ResilienceOptions): Promise<ResilienceReport> {
  const { client, signal, only, faults } = options;
  const snapshot = await client.call('cluster.picture', undefined);
  if (snapshot.project === null) throw new OrreryError('no-project');
  const releaseLock = lockForRun(snapshot);
  const began: Input = {
    type: 'began',
    atMs: Date.now(),
    project: snapshot.project.name,
    faults: [...new Set(faults)],
    only: [...only],
  };
  try {
    options.onProgress({ step: 'waiting', trial: null, done: 0, of: 0, leftMs: 0 });
    await awaitReady(client, signal);
    const named = [...options.requests, ...(options.learned?.requests ?? [])];
    const found = named.length === 0 ? await findRequests(client, signal, options.outside) : null;
    if (found !== null) options.onOffer?.(found.offer);
    const notes = [...(options.notes ?? []), ...(found?.notes ?? [])].map((note): Input => ({
      type: 'note',
      atMs: Date.now(),
      note,
    }));
    return await guardRun(
      {
        ...options,
        requests: found?.requests ?? named,
        renewsLogin: Boolean(options.learned),
        isSerial: options.isSerial || Boolean(options.learned?.chains.size),
      },
      [began, ...notes],
      drive,
    );
  } catch (error) {
    await client.call('faults.heal', { fault: 'all' }).catch(() => undefined);
    // When the user stops the run, calls in flight fail. Report the stop instead of their errors.
    signal.throwIfAborted();
    throw error;
  } finally {
    releaseLock();
  }
}

/** Starts the user's requests, and returns what executes the runner's effects on them and on the project. */
async function startWorkload(
  { client, requests, expected, rate, learned, signal, prefix, isHeld = () => false }: RunOptions,
  project: Project,
  recorder: Recorder,
  record: (...events: Input[]) => void,
): Promise<Effects> {
  const observer = { ...recordingObserver(recorder, prefix, record), isHeld };
  const traffic = await startTraffic(project, requests, observer, { expected, rate });
  recorder.targets = traffic.requests.map(({ target }) => target);
  const ended = AbortSignal.any([signal, project.closed]);
  const nodes = async () => (await project.snapshot()).nodes;
  const supplies = new LearnedSupplies(traffic.requests, learned?.chains, { nodes, signal: ended, record });
  const writers = traffic.requests.flatMap(({ isWrite }, own) => (isWrite ? own : []));
  if (writers.length > 0)
    record({ type: 'writers', atMs: Date.now(), requests: writers, ...(learned?.chains.size && { hasSteps: true }) });
  const onExpiring = (): void => record({ type: 'login-expiring' });
  const login = learned ? new LearnedLogin(learned, traffic, ended, onExpiring) : null;
  return new Effects({ client, signal: ended, recorder, traffic, login, supplies, record });
}

/** Records the captures and the journal until `closed`, and the containers' memory at the start. */
async function followProject(
  client: Client,
  recorder: Recorder,
  afterSeq: number,
  closed: AbortSignal,
  record: (...events: Input[]) => void,
): Promise<void> {
  const follow = async <Item>(stream: AsyncIterable<Item>, toEvents: (item: Item) => Input[]): Promise<void> => {
    for await (const item of stream) record(...toEvents(item));
  };
  const usage = client.stream('nodes.usage', undefined, AbortSignal.any([closed, AbortSignal.timeout(USAGE_MS)]));
  await Promise.all([
    follow(client.stream('projects.captures', undefined, closed), (report) => recorder.capture(report, Date.now())),
    follow(client.stream('journal.follow', { afterSeq }, closed), (events) =>
      events.flatMap(({ body }) => recorder.journal(body)),
    ),
    // Only the estimate uses the memory, so a failure does not matter.
    follow(usage, (nodes) =>
      nodes.map(({ node, memoryBytes }) => ({
        type: 'memory',
        service: recorder.serviceOf(node),
        bytes: memoryBytes ?? 0,
      })),
    ).catch(() => undefined),
  ]);
}

async function drive(options: RunOptions, inbox: Input[], closed: AbortSignal): Promise<ResilienceReport> {
  const { client, signal, onProgress, onEvents } = options;
  const [runner, recorder] = [new Runner(options), new Recorder()];
  const record = (...events: Input[]): void => void inbox.push(...events);
  const first = await client.call('cluster.picture', undefined);
  record(...recorder.snapshot(first, Date.now()));
  const project = { snapshot: () => client.call('cluster.picture', undefined), closed };
  const effects = await startWorkload(options, project, recorder, record);
  const takeLogs = readLogs({ client, closed, run: runner.assessment, texts: options.logTexts }, first.nodes);
  let backgroundError: unknown = null;
  const fail = (error: unknown): void => void (backgroundError ??= error);
  followProject(client, recorder, first.seq, closed, record).catch(fail);

  let effectEnded = Promise.withResolvers<void>();
  const step = (): void => {
    effectEnded = Promise.withResolvers();
    const { effects: due, events } = runner.step([...inbox.splice(0), ...takeLogs(Date.now())], Date.now());
    onEvents?.(events);
    for (const effect of due)
      effects
        .execute(effect)
        .then((failure) => {
          record({ type: 'effect-ended', id: effect.id, failure });
          effectEnded.resolve();
        })
        .catch(fail);
  };
  let [shown, loadSampledMs, steppedMs] = ['', 0, Infinity];
  for (; !runner.isDone; await Promise.race([delay(STEP_MS), effectEnded.promise])) {
    if (backgroundError !== null) throw backgroundError;
    const [snapshot, connections] = await Promise.all([
      project.snapshot(),
      client.call('projects.connections', undefined),
    ]);
    const nowMs = Date.now();
    record(...recorder.snapshot(snapshot, nowMs), ...recorder.connections(connections, snapshot, nowMs));
    // While this process stalls or the machine sleeps, no request is sent, and the project seems to have stopped calling.
    if (nowMs - steppedMs > MAX_STALL_MS)
      for (const service of runner.assessment.timeline.services.keys()) record({ type: 'gap', atMs: nowMs, service });
    steppedMs = nowMs;
    const [load = 0, cores] = [loadavg()[0], availableParallelism()];
    if (load > MAX_LOAD_PER_CORE * cores && nowMs - loadSampledMs >= LOAD_SAMPLE_MS)
      record({ type: 'pressure', atMs: (loadSampledMs = nowMs), load: Math.round(load), cores });
    const by = signal.aborted ? 'stop' : effects.hasInterference(snapshot) ? 'other-fault' : null;
    if (by !== null && runner.assessment.plan === null)
      throw new OrreryError('project-unwell', { reason: 'faults are active' });
    if (by !== null) record({ type: 'interrupt', by });
    try {
      step();
    } catch (error) {
      // When planning fails, the results of the user's requests explain why.
      onProgress(runner.progress());
      throw error;
    }
    if (runner.version !== shown) onProgress(runner.progress());
    shown = runner.version;
  }
  // Clients send their library's name when they reconnect, so they are identified last.
  record({
    type: 'callers',
    atMs: Date.now(),
    callers: await identifyCallers(client, weakConnections(buildReport(runner.assessment, Date.now()))),
  });
  inbox.splice(0, inbox.length - 1);
  step();
  return buildReport(runner.assessment, Date.now());
}
