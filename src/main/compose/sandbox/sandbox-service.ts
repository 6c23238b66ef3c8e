/** Tests the writes of a disposable copy: first one at a time from a saved state, then under outages and traffic. */
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf, InputOf } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import type { SeenWrite } from '#contract/sandbox-schema.ts';
import { isAboutLeftWrites } from '#core/compose/resilience/audit/summary.ts';
import { message } from '#core/compose/resilience/message.ts';
import { sandboxRefusal } from '#core/compose/sandbox/copy/refusals.ts';
import { FAULT_NAMES, type FaultName, type RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { SandboxAssessment } from '#core/compose/resilience/result/sandbox-report.ts';
import type { Experiments } from '#core/compose/resilience/experiments/experiments.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { Latest } from '../../shared/latest.ts';
import { lockForRun } from '../../shared/store/project-lock.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { awaitReady } from '../resilience/await-ready.ts';
import type { LearningService } from '../resilience/learning-service.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { possibleCallbacksIn } from './callbacks.ts';
import { readRequestsOf } from '../resilience/synthetic-traffic.ts';
import type { CopyAccess } from './copy/copy-service.ts';
import { Gates } from './gates.ts';
import { Journey } from './journey.ts';
import { seenIn, whyUnmatched, writesOf, type LearnedWrite } from './learned-writes.ts';
import { namedWrites } from './named-writes.ts';
import { chooseTraffic, CHOSEN_MAX } from './outage-traffic.ts';
import { possibleRivalsIn } from './rival-reads.ts';
import { openingNotesOf, runExperiments } from './run-experiments.ts';
import { Services } from './services.ts';
import { trackStores, type TrackedStores } from './tracked-stores.ts';

type Dependencies = {
  session(): ProjectSession;
  copy(): CopyAccess | null;
  connect(): Client;
  learning: LearningService;
  runUnderTraffic(options: ResilienceOptions): Promise<ResilienceReport>;
};
type Tracked = { stores: TrackedStores; gates: Gates; journey: Journey };
export type SandboxOptions = ResilienceOptions &
  Pick<ResilienceStart, 'usesLearned'> & { sandbox: NonNullable<ResilienceStart['sandbox']> };

const allFaultsOf = ({ faults, sandbox }: SandboxOptions): FaultName[] =>
  FAULT_NAMES.filter((fault) => [...faults, ...sandbox.faults].includes(fault));

/** A program on this machine would go on using the original, and the outside. */
function refuseHostRequests({ requests, reads = [] }: SandboxOptions, { project, nodes }: ClusterSnapshot): void {
  const refusals = readRequestsOf([...requests, ...reads], nodes)
    .filter(({ target }) => target.service === null)
    .map(({ label }) => message('resilience.copy.host-application', { request: label }));
  if (refusals.length > 0) throw sandboxRefusal(project?.name ?? '', refusals);
}

export class SandboxService {
  /** Set while a run chooses learned requests, which is otherwise refused during a run. */
  isChoosing = false;
  readonly #dependencies: Dependencies;
  /** Labelling all writes takes long in a large suite, so it is done only for a window that shows them. */
  readonly #seen = new Latest<() => SeenWrite[]>(() => []);
  #tracked: Tracked | null = null;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  get handlers(): HandlersOf<'sandbox'> {
    return {
      'sandbox.prepare': (input, context) => this.#prepare(input, context?.signal ?? new AbortController().signal),
      'sandbox.follow': (_, signal) => this.#follow(signal),
    };
  }

  async *#follow(signal: AbortSignal): AsyncGenerator<SeenWrite[]> {
    for await (const list of this.#seen.follow(signal)) yield list();
  }

  async close(): Promise<void> {
    const tracked = this.#tracked;
    [this.#tracked, this.#dependencies.learning.onCaptured] = [null, null];
    this.#seen.set(() => []);
    await Promise.allSettled([tracked?.gates.close(), tracked?.stores.close()]);
  }

  async #prepare({ storeLogin }: InputOf<'sandbox.prepare'>, signal: AbortSignal): Promise<null> {
    const { learning, connect } = this.#dependencies;
    const session = this.#dependencies.session();
    const copy = this.#dependencies.copy() ?? throwUsageError('a sandbox needs a copy of the project');
    await this.close();
    const client = connect();
    await awaitReady(client, signal)
      .catch((error: unknown) => Promise.reject(copy.explain(error)))
      .finally(() => client.close());
    const { user = process.env['ORRERY_STORE_USER'], password = process.env['ORRERY_STORE_PASSWORD'] } =
      storeLogin ?? {};
    const stores = await trackStores(session, { ...(user && { user }), ...(password && { password }) });
    const gates = new Gates(session, stores);
    const publish = (): void => this.#seen.set(() => seenIn(journey));
    const journey = new Journey(stores, gates, await stores.save(), publish);
    this.#tracked = { stores, gates, journey };
    learning.onCaptured = (captured) => journey.add(captured);
    await gates.refresh();
    return null;
  }

  /**
   * Throws `bad-usage` before `sandbox.prepare` or if a pattern names no write, `sandbox-refused` for a request to this
   * machine, and as `runResilience` does.
   */
  async run(given: SandboxOptions): Promise<ResilienceReport> {
    const { client, signal } = given;
    const [tracked, copy] = [this.#tracked, this.#dependencies.copy()];
    if (tracked === null || copy === null) return throwUsageError('the sandbox has not been prepared');
    const snapshot = await client.call('cluster.picture', undefined);
    refuseHostRequests(given, snapshot);
    const releaseLock = lockForRun(snapshot);
    const { assessment, writes } = await this.#experiment({ ...given, notes: copy.notes }, tracked, copy).finally(() =>
      tracked.gates.close().finally(releaseLock),
    );
    // What only `--read` shows is in no row, so its writes also get their own faults under traffic.
    const options = {
      ...given,
      faults: assessment === null || given.reads?.length ? allFaultsOf(given) : given.faults,
    };
    if (assessment === null) {
      signal.throwIfAborted();
      const limit = writes.length > CHOSEN_MAX ? [message('resilience.write.no-store', { count: CHOSEN_MAX })] : [];
      const notes = [...copy.notes, ...copy.blocked.notes, ...openingNotesOf(tracked), ...limit];
      return this.#runTraffic({ ...options, notes }, null, writes);
    }
    const traffic =
      options.faults.length === 0 || signal.aborted ? null : await this.#underTraffic(options, assessment, writes);
    return assessment.report(Date.now(), traffic);
  }

  /** The assessment is null if there is no write, or no store to restore. */
  async #experiment(
    options: SandboxOptions,
    { stores, gates, journey }: Tracked,
    { blocked }: CopyAccess,
  ): Promise<{ assessment: SandboxAssessment | null; writes: LearnedWrite[] }> {
    const { client, signal, sandbox } = options;
    const { learning } = this.#dependencies;
    const session = this.#dependencies.session();
    const { requests } = await learning.endCapture();
    learning.onCaptured = null;
    await awaitReady(client, signal);
    await gates.refresh();
    const services = new Services({ session, gates, client, signal });
    const storingReads = requests.flatMap((one) => (one.isWrite && one.label.startsWith('GET ') ? one.label : []));
    const named = await namedWrites(options, sandbox.writes, journey);
    const writes = [...writesOf(journey, sandbox.writes, storingReads), ...named];
    const lastState = await journey.end();
    const isNew = ({ label }: LearnedWrite): boolean => writes.every((one) => one.label !== label);
    const rivals = possibleRivalsIn(journey, sandbox.writes).filter(isNew);
    const callbacks = possibleCallbacksIn(journey, sandbox.writes).filter(isNew);
    const unmatched = sandbox.writes.filter(
      (pattern) => ![...writes, ...rivals, ...callbacks].some(({ patterns }) => patterns.includes(pattern)),
    );
    if (unmatched.length > 0) throwUsageError(whyUnmatched(unmatched, journey));
    const hasWork = stores.stores.length > 0 && writes.length + rivals.length + callbacks.length > 0;
    if (!hasWork && allFaultsOf(options).length > 0) return { assessment: null, writes };
    const assessment = await runExperiments(
      options,
      { project: session.project.name, stores, gates, services, journey, blocked },
      { writes, rivals, callbacks },
      sandbox.faults,
    );
    // Traffic needs the records of all writes. It reports a project that does not work by itself.
    if ((options.faults.length > 0 || options.reads?.length) && !signal.aborted)
      await services
        .awaitRunning()
        .then(() => stores.restore(lastState))
        .catch(() => undefined);
    return { assessment, writes };
  }

  async #runTraffic(
    options: SandboxOptions,
    experiments: Experiments | null,
    writes: readonly LearnedWrite[],
  ): Promise<ResilienceReport> {
    const { learning, runUnderTraffic } = this.#dependencies;
    const { onProgress, usesLearned } = options;
    const labels = writes.map(({ template, expires, reason }) =>
      template && !expires && !reason ? learning.labelOf(template.noted.captured) : undefined,
    );
    this.isChoosing = usesLearned === true;
    if (usesLearned) await chooseTraffic(options, experiments, labels).finally(() => (this.isChoosing = false));
    return runUnderTraffic({
      ...options,
      learned: usesLearned ? learning.workload() : null,
      onProgress: ({ warnings = [], ...progress }) =>
        onProgress({ ...progress, warnings: warnings.filter((one) => !isAboutLeftWrites(one)) }),
    });
  }

  /** Null if it could not begin. Its events are held back until then, so that the recording has none of them. */
  async #underTraffic(
    options: SandboxOptions,
    assessment: SandboxAssessment,
    writes: readonly LearnedWrite[],
  ): Promise<ResilienceReport | null> {
    const { signal, onEvents, onProgress } = options;
    const record = (event: RecordedEvent): void => (assessment.add(event), onEvents?.([event]));
    // An expiring signature would fail from some moment on, as if the project had not recovered.
    const expiring = writes.flatMap(({ label, expires, reason }) => (expires && !reason ? label : []));
    const unsent = message('resilience.write.expiring', { names: expiring.join(', ') });
    if (expiring.length > 0) record({ type: 'note', atMs: Date.now(), note: unsent });
    let held: RecordedEvent[] | null = [];
    try {
      onProgress({ step: 'watching', trial: null, done: 0, of: 0, leftMs: 0, report: assessment.report(Date.now()) });
      const holding: SandboxOptions = {
        ...options,
        onEvents(events) {
          held?.push(...events);
          if (held !== null && !events.some(({ type }) => type === 'observed')) return;
          onEvents?.(held ?? events);
          held = null;
        },
        onProgress: (progress) =>
          onProgress({ ...progress, report: assessment.report(Date.now(), progress.report ?? null) }),
      };
      return await this.#runTraffic(holding, assessment.experiments, writes);
    } catch (error) {
      if (held === null && !(signal.aborted || (error instanceof OrreryError && error.code === 'no-traffic')))
        throw error;
      const note = message('resilience.write.no-outages', {
        faults: options.faults.join(', '),
        reason: messageOf(error),
      });
      const event: RecordedEvent = signal.aborted
        ? { type: 'ended', atMs: Date.now(), end: 'stopped', leftWorking: null }
        : { type: 'note', atMs: Date.now(), note };
      record(event);
      return null;
    }
  }
}
