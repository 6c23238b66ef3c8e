/** Runs resilience tests of the open project, one at a time, and publishes their state to all windows. */
import path from 'node:path';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Client, HandlersOf } from '#contract/contract.ts';
import {
  isFurtherCopy,
  type ResilienceRun,
  type ResilienceStart,
  type ResilienceState,
} from '#contract/resilience-schema.ts';
import { message } from '#core/compose/resilience/message.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { mergeReports, withFixes } from '#core/compose/resilience/result/comparison.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { withoutEarlier } from '#core/compose/resilience/result/earlier-results.ts';
import { REPORT_VERSION, upgradeReport, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import { onCopy } from '#core/compose/resilience/result/sandbox-report.ts';
import { Latest } from '../../shared/latest.ts';
import { OutsideDeclined } from '../outside/visit.ts';
import { logTextsOf } from '#core/compose/resilience/result/log-texts.ts';
import { checkInPlace } from './in-place.ts';
import type { LearnedWorkload } from './learning-service.ts';
import { crashBehind } from './await-ready.ts';
import { RecordingFile } from './recording-file.ts';
import { runResilience, type ResilienceOptions } from './run-resilience.ts';
import { SavedRuns } from './saved-runs.ts';

/** The setting that stores the last report. */
const REPORT_SETTING = 'resilience.report';
/** `followsLinks` is missing in the reports of earlier releases. Those that have `services` did follow links. */
type StoredReport = ResilienceReport & { followsLinks?: boolean };

type Run = (options: ResilienceOptions & Pick<ResilienceStart, 'sandbox' | 'usesLearned'>) => Promise<ResilienceReport>;

export class ResilienceService {
  /** Supplies the learned requests that are chosen. */
  learned: () => LearnedWorkload | null = () => null;
  readonly #connect: () => Client;
  readonly #folder: string;
  readonly #saved: SavedRuns;
  readonly #runReport: Run;
  readonly #state = new Latest<ResilienceState | null>(null);
  #restored: Promise<void> | null = null;
  #running: { stop: AbortController; done: Promise<void> } | null = null;

  /** `connect` returns a client for Orrery's API in this same process. */
  constructor(connect: () => Client, dataFolder: string, runReport: Run = runResilience) {
    this.#folder = path.join(dataFolder, 'resilience');
    this.#saved = new SavedRuns(path.join(dataFolder, 'resilience-runs'));
    this.#connect = connect;
    this.#runReport = runReport;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  get handlers(): HandlersOf<'resilience'> {
    return {
      'resilience.start': (start) => this.#start(start),
      'resilience.stop': async () => {
        await this.close();
        return null;
      },
      'resilience.recall': () => this.#recall(),
      'resilience.follow': (_, signal) => this.#follow(signal),
      'resilience.list': () => (this.#restored ??= this.#restore()).then(() => this.#saved.list()),
      'resilience.read': ({ startedAtMs }) => this.#saved.read(startedAtMs),
    };
  }

  async *#follow(signal: AbortSignal): AsyncGenerator<ResilienceState | null> {
    await (this.#restored ??= this.#restore());
    yield* this.#state.follow(signal);
  }

  /** Loads the last stored report. */
  async #restore(): Promise<void> {
    const client = this.#connect();
    const settings = await client
      .call('settings.read', undefined)
      .catch((): Record<string, unknown> => ({}))
      .finally(() => client.close());
    const stored = settings[REPORT_SETTING] as StoredReport | undefined;
    if (stored?.version !== REPORT_VERSION || this.#state.value !== null) return;
    const { followsLinks = stored.services !== undefined, ...report } = stored;
    // Earlier releases kept only this report.
    if ((await this.#saved.read(report.startedAtMs)) === null) await this.#saved.add(withoutEarlier(report));
    this.#state.set({
      project: report.project,
      progress: null,
      report: upgradeReport(report),
      failure: null,
      ...(followsLinks && report.requests?.length && { mayHaveFollowedLinks: true }),
    });
  }

  async #recall(): Promise<null> {
    await (this.#restored ??= this.#restore());
    const client = this.#connect();
    const { project } = await client.call('cluster.picture', undefined).finally(() => client.close());
    const before = this.#state.value;
    if (project === null || before?.project === project.name) return null;
    const runs = await this.#saved.readAll();
    const report = runs
      .filter((one) => one.project === project.name)
      .reduceRight<ResilienceReport | null>((earlier, run) => mergeReports(earlier, run), null);
    // A run may have begun meanwhile. A saved run does not say whether its requests were the user's choice.
    if (report !== null && this.#state.value === before && !this.isRunning)
      this.#state.set({ project: project.name, progress: null, report, failure: null, mayHaveFollowedLinks: true });
    return null;
  }

  /** Ends the run; resolves when the project is restored. */
  async close(): Promise<void> {
    this.#running?.stop.abort();
    await this.#running?.done;
  }

  async #start(start: ResilienceStart): Promise<null> {
    // A retest needs the project's earlier findings, also if another project has been tested in between.
    await this.#recall();
    const client = this.#connect();
    const { project, faults } = await client.call('cluster.picture', undefined).finally(() => client.close());
    if (project === null) throw new OrreryError('no-project');
    if (project.copy === undefined) checkInPlace(start);
    if (this.#running !== null) throw new OrreryError('run-in-progress', { what: 'A resilience test' });
    // Refuse to start while faults are active. They would distort the measurements, and the run's cleanup would heal
    // them.
    if (faults.length > 0) throw new OrreryError('project-unwell', { reason: 'faults are active' });
    const { name } = project;
    const learned = start.usesLearned && !start.sandbox ? this.learned() : null;
    const previous = this.#state.value;
    this.#state.set({
      ...(previous?.project === name && previous),
      project: name,
      progress: { step: 'waiting', trial: null, done: 0, of: 0, leftMs: 0 },
      report: previous?.project === name ? previous.report : null,
      run: { report: null, recording: null, outputs: previous?.run?.outputs ?? {} },
      failure: null,
    });
    const stop = new AbortController();
    const done = this.#run(project, { ...start, learned }, stop.signal).finally(() => {
      this.#running = null;
    });
    this.#running = { stop, done };
    return null;
  }

  /** Runs the test, and publishes and stores its report. Never rejects: errors are published as `failure`. */
  async #run(
    { name, copy }: ProjectInfo,
    { update, ...start }: ResilienceStart & { learned: LearnedWorkload | null },
    signal: AbortSignal,
  ): Promise<void> {
    const client = this.#connect();
    const previous = isFurtherCopy(start) ? null : (this.#state.value?.report ?? null);
    const run: ResilienceRun = { report: null, recording: null, outputs: this.#state.value?.run?.outputs ?? {} };
    let [file, ending]: [RecordingFile | null, Partial<ResilienceState>] = [null, {}];
    const logTexts = new Map(Object.entries(run.outputs));
    const onEvents = (events: readonly RecordedEvent[]): void => file?.append(events);
    try {
      const changes = update ? (await client.call('projects.open', { name }, { signal })).changes : undefined;
      if (changes !== undefined) this.#update({ run: Object.assign(run, { changes }) });
      file = new RecordingFile(this.#folder, Date.now());
      const result = await this.#runReport({
        ...start,
        notes: copy === undefined ? [message('resilience.note.in-place')] : [],
        client,
        signal,
        onEvents,
        logTexts,
        onOffer: (offer) => this.#update({ offer, run: Object.assign(run, { offer }) }),
        onProgress: (progress) => {
          run.report = progress.report ?? null;
          run.outputs = logTextsOf(logTexts, previous, run.report);
          this.#update({ progress, run: { ...run, report: null } });
        },
      });
      if (start.reads?.length) result.notes.push(message('resilience.note.reads-untested'));
      run.report = withFixes(previous, copy === undefined ? result : onCopy(result));
      // A run that the user stopped before its first verdict does not change the last report. Any other has its cause.
      const isCancelled = result.end === 'stopped' && signal.aborted;
      const isKept = !isCancelled || result.leftWorking === false || coverageOf(result).judged > 0;
      if (isKept && !isFurtherCopy(start)) {
        const report = mergeReports(previous, run.report);
        await this.#saved.add(run.report);
        ending = { report, mayHaveFollowedLinks: undefined };
        const value: StoredReport = { ...report, followsLinks: false };
        await client.call('settings.write', { name: REPORT_SETTING, value });
      }
    } catch (error) {
      const isStopped = signal.aborted || error instanceof OutsideDeclined;
      const cause = isStopped ? null : await crashBehind(error, client, signal).catch(() => error);
      ending = { ...ending, failure: isStopped ? null : toOrreryError(cause, 'the panel').toBody() };
    }
    run.outputs = logTextsOf(logTexts, ending.report ?? previous, run.report);
    client.close();
    this.#update({ ...ending, progress: null, run: { ...run, recording: (await file?.close()) ?? null } });
  }

  #update(change: Partial<ResilienceState>): void {
    const state = this.#state.value;
    if (state !== null) this.#state.set({ ...state, ...change });
  }
}
