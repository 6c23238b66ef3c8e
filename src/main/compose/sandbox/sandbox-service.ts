/** Tests the writes of a disposable copy: first one at a time from a saved state, then under outages and traffic. */
import { clauseOf, OrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf, InputOf } from '#contract/contract.ts';
import { isFurtherCopy, type ResilienceStart } from '#contract/resilience-schema.ts';
import type { Reproduction, SeenWrite } from '#contract/sandbox-schema.ts';
import { message } from '#core/compose/resilience/message.ts';
import { sandboxRefusal } from '#core/compose/sandbox/copy/refusals.ts';
import { TRAFFIC_FAULTS, type RecordedEvent, type TrafficFault } from '#core/compose/resilience/recording/events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { SandboxAssessment } from '#core/compose/resilience/result/sandbox-report.ts';
import type { Experiments } from '#core/compose/resilience/experiments/judge/experiments.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { Latest } from '../../shared/latest.ts';
import { lockForRun } from '../../shared/store/project-lock.ts';
import { toolFolders, withFolders } from '../../shared/tool-folders.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { awaitReady } from '../resilience/await-ready.ts';
import type { LearningService } from '../resilience/learning-service.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { possibleCallbacksIn } from '#core/compose/sandbox/cases/callbacks.ts';
import { readRequestsOf } from '../resilience/synthetic-traffic.ts';
import type { CopyAccess } from './copy/copy-service.ts';
import { Gates } from '#core/compose/sandbox/calls/gates.ts';
import { Journey } from '#core/compose/sandbox/journey/journey.ts';
import { seenIn, whyUnmatched, writesOf, type LearnedWrite } from '#core/compose/sandbox/journey/learned-writes.ts';
import { namedWrites } from './named-writes.ts';
import { chooseTraffic, CHOSEN_MAX } from './outage-traffic.ts';
import { possibleRivalsIn } from '#core/compose/sandbox/cases/rival-reads.ts';
import { openingNotesOf } from '#core/compose/sandbox/run/run-experiments.ts';
import { isNamed } from '../resilience/learning-notebook.ts';
import { runOnDocker } from './run-on-docker.ts';
import { systemClock } from './host/system-clock.ts';
import { TapNetwork } from './host/tap-network.ts';
import { ContainerServices } from './host/services.ts';
import { trackStores, type TrackedStores } from './host/tracked-stores.ts';
import { FileStores } from './host/file-stores.ts';
import { FILES } from '#protocol/file-client.ts';
import { scriptEnvironment } from './copy/gateway/script-environment.ts';
import { withOtherCopies } from './other-copies.ts';
import { reproduce, type Findings } from './reproduce.ts';

type Dependencies = {
  session(): ProjectSession;
  copy(): CopyAccess | null;
  connect(): Client;
  learning: LearningService;
  runUnderTraffic(options: ResilienceOptions): Promise<ResilienceReport>;
};
/** `findings` are those of the last run, and unset during one. */
type Tracked = {
  stores: TrackedStores;
  gates: Gates;
  journey: Journey;
  closing: AbortController;
  findings?: Findings | undefined;
};
export type SandboxOptions = ResilienceOptions &
  Pick<ResilienceStart, 'usesLearned'> & { sandbox: NonNullable<ResilienceStart['sandbox']> };

const NO_STORE = message('resilience.write.no-store', { count: CHOSEN_MAX });

/** Without experiments, traffic also gets the faults that were meant only for those. */
const allFaultsOf = ({ faults, sandbox }: SandboxOptions): TrafficFault[] =>
  TRAFFIC_FAULTS.filter((fault) => [...faults, ...sandbox.faults].includes(fault));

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
      'sandbox.reproduce': ({ key }, context) => this.#reproduce(key, context?.signal),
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
    tracked?.closing.abort();
    await Promise.allSettled([tracked?.gates.close(), tracked?.stores.close()]);
  }

  async #prepare({ storeLogin, hasCommand = false }: InputOf<'sandbox.prepare'>, signal: AbortSignal): Promise<null> {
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
    const login = { ...(user && { user }), ...(password && { password }) };
    const stores = await trackStores(session, login, FileStores.start(session, copy, hasCommand));
    const clock = systemClock();
    const gates = new Gates(new TapNetwork(session, stores.writingFunctions), stores, clock);
    const publish = (): void => this.#seen.set(() => seenIn(journey));
    const journey = new Journey({ stores, clock }, gates, await stores.save(), publish);
    this.#tracked = { stores, gates, journey, closing: new AbortController() };
    learning.onCaptured = (captured) => journey.add(captured);
    await gates.refresh();
    return null;
  }

  /**
   * Throws `bad-usage` before `sandbox.prepare` or if a pattern names no write, `sandbox-refused` for a request to this
   * machine, and as `runResilience` does.
   */
  run(options: SandboxOptions): Promise<ResilienceReport> {
    return withOtherCopies(options, (copyOptions) => this.#run(copyOptions));
  }

  async #run(given: SandboxOptions): Promise<ResilienceReport> {
    const { client, signal } = given;
    const [tracked, copy] = [this.#tracked, this.#dependencies.copy()];
    if (tracked === null || copy === null) return throwUsageError('the sandbox has not been prepared');
    const snapshot = await client.call('cluster.picture', undefined);
    refuseHostRequests(given, snapshot);
    const releaseLock = isFurtherCopy(given) ? () => undefined : lockForRun(snapshot);
    tracked.findings = undefined;
    const { commandFailure: failure } = given.sandbox;
    const notes = [...copy.notes, ...(failure ? [message('resilience.write.command-failed', { failure })] : [])];
    const { assessment, writes } = await this.#experiment({ ...given, notes }, tracked, copy).finally(() =>
      tracked.gates.close().finally(releaseLock),
    );
    if (assessment === null) {
      signal.throwIfAborted();
      const all = [
        ...notes,
        ...copy.blocked.notes,
        ...openingNotesOf(tracked),
        ...(writes.length > 0 && given.sandbox.faults.length > 0 ? [NO_STORE] : []),
      ];
      return this.#runTraffic({ ...given, faults: allFaultsOf(given), notes: all }, null, writes);
    }
    const traffic =
      given.faults.length === 0 || signal.aborted ? null : await this.#underTraffic(given, assessment, writes);
    const [report, { experiments }] = [assessment.report(Date.now(), traffic), assessment];
    if (experiments) tracked.findings = { experiments, rows: report.writes ?? [], writes };
    return report;
  }

  async #reproduce(key: string, cancelled: AbortSignal | undefined): Promise<Reproduction> {
    const [tracked, copy] = [this.#tracked, this.#dependencies.copy()];
    if (!tracked?.findings || copy === null) return { reason: message('resilience.script.not-run') };
    const { stores, journey, findings, closing } = tracked;
    const client = this.#dependencies.connect();
    const snapshot = await client.call('cluster.picture', undefined).finally(() => client.close());
    const env = scriptEnvironment(await copy.scripts(), withFolders(process.env, toolFolders()));
    const lastState = await journey.end();
    const signal = AbortSignal.any([closing.signal, ...(cancelled ? [cancelled] : [])]);
    const releaseLock = lockForRun(snapshot);
    try {
      const project = snapshot.project?.needsName ? snapshot.project.name : null;
      return await reproduce(key, findings, {
        stores,
        nodes: snapshot.nodes,
        project,
        state: journey.initial,
        env,
        signal,
      });
    } finally {
      await stores.restore(lastState).catch(() => undefined);
      releaseLock();
    }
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
    await journey.end();
    await stores.files.call('settle', {});
    const services = new ContainerServices({ session, gates, client, signal });
    const storingReads = requests.flatMap((request) =>
      request.isWrite && request.label.startsWith('GET ') ? request.label : [],
    );
    const choice = { only: sandbox.writes, skipped: sandbox.skipped ?? [], isNamed };
    const learned = writesOf(journey, choice, storingReads);
    const writes = [...learned, ...(await namedWrites(options, choice, journey, learned))];
    const lastState = await journey.end();
    const isNew = ({ label }: LearnedWrite): boolean => writes.every((write) => write.label !== label);
    const rivals = possibleRivalsIn(journey, choice).filter(isNew);
    const callbacks = possibleCallbacksIn(journey, choice).filter(isNew);
    const unmatched = [...choice.only, ...choice.skipped].filter(
      (pattern) => ![...writes, ...rivals, ...callbacks].some(({ patterns }) => patterns.includes(pattern)),
    );
    if (unmatched.length > 0) throwUsageError(whyUnmatched(unmatched, journey));
    const hasStore =
      stores.stores.some(({ name }) => name !== FILES) || writes.some(({ changed }) => changed.length > 0);
    const hasWork = hasStore && writes.length + rivals.length + callbacks.length > 0;
    if (!hasStore && writes.length > 0 && sandbox.faults.length > 0)
      options.onProgress({ step: 'watching', trial: null, done: 0, of: 0, leftMs: 0, warnings: [NO_STORE] });
    if (!hasWork && allFaultsOf(options).length > 0) return { assessment: null, writes };
    const assessment = await runOnDocker(
      options,
      { project: session.project.name, stores, gates, services, journey, blocked },
      { writes, rivals, callbacks },
    );
    // Traffic needs the records of all writes, and reports a project that does not work by itself. The next run would take the
    // last experiment's files for the user's edits.
    if (signal.aborted || options.faults.length === 0)
      await stores.files.call('restore', { state: lastState }).catch(() => undefined);
    else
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
    const { usesLearned } = options;
    const labels = writes.map(({ template, expires, reason }) =>
      template && !expires && !reason ? learning.labelOf(template.noted.captured) : undefined,
    );
    this.isChoosing = usesLearned === true;
    if (usesLearned) await chooseTraffic(options, experiments, labels).finally(() => (this.isChoosing = false));
    return runUnderTraffic({ ...options, learned: usesLearned ? learning.workload() : null });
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
        reason: clauseOf(error),
      });
      const event: RecordedEvent = signal.aborted
        ? { type: 'ended', atMs: Date.now(), end: 'stopped', leftWorking: null }
        : { type: 'note', atMs: Date.now(), note };
      record(event);
      return null;
    }
  }
}
