/**
 * The decisions of a resilience run, from the observation to the restored project. `step` takes what was seen, and
 * returns the effects to execute and the events to record. The simulator drives it just as `src/main` does. Pure.
 */
import { connectionKey, edgeText, HOST } from '../edge.ts';
import type { Normal } from '../facts/normal.ts';
import type { Usage } from '../facts/usage.ts';
import { message, timed, type ResilienceMessage } from '../message.ts';
import { expectedMs, remainingMs } from '../planning/estimate.ts';
import { areInConflict, inOrder, isQuiet, jobsOf, nextJob, withWrites, type Job } from '../planning/schedule.ts';
import type { RecordedEvent } from '../recording/events.ts';
import { buildReport } from '../result/build-report.ts';
import { isDataUntested } from '../result/report.ts';
import { runJob, sequelsOf, type JobEnd } from './job.ts';
import { leave } from './leave.ts';
import { observe, requireWork } from './observe.ts';
import type { ResilienceProgress } from './progress.ts';
import { RateLimitHandler } from './rate-limit.ts';
import { prepareWrites } from './prepare-writes.ts';
import { loggedOut, renewLogin } from './renew-login.ts';
import { hasLostBlock, lacksClients } from './repair.ts';
import { Run, type Procedure } from './run.ts';

/** `interrupt`: the user stopped the run, or injected a fault of their own. */
export type Input =
  | RecordedEvent
  | { type: 'effect-ended'; id: number; failure: ResilienceMessage | null }
  | { type: 'login-expiring' }
  | { type: 'memory'; service: string; bytes: number }
  | { type: 'interrupt'; by: 'stop' | 'other-fault' };

export type RunnerOptions = {
  /** Set if the project is taken down after the run, so that it need not be restored. */
  isTemporary?: boolean | undefined;
  /** Runs one trial at a time. */
  isSerial?: boolean | undefined;
  /** Set if the requests can get a new login. */
  renewsLogin?: boolean | undefined;
};

/** `expectedMs` is the estimate at its start. */
type Running = { procedure: Procedure; startMs: number; expectedMs: number; waitsFor?: ResilienceMessage | void };
/** Why the remaining checks are not run. `broken` names what Orrery could not repair. */
type Halt = { end: 'complete' | 'stopped' | 'aborted'; note: ResilienceMessage | null; broken?: string[] };

/** A check says what it waits for once it has taken this many times its estimate. */
const OVERDUE_FACTOR = 3;
/** The run itself does so once it has been outside its checks for this long. */
const SILENT_MS = 5_000;

const checksIn = ({ subjects, isAlone, isFollowUp }: Job): number => (isAlone || isFollowUp ? 0 : subjects.length);

export class Runner {
  readonly #run = new Run();
  readonly #rateLimit = new RateLimitHandler(this.#run);
  readonly #options: RunnerOptions;
  readonly #main = this.#perform();
  readonly #running = new Map<Job, Running>();
  readonly #finished: (JobEnd & { job: Job })[] = [];
  /** The planned checks, and how many of them are over. A repeat is no further check. */
  readonly #checks = { done: 0, of: 0 };
  readonly #memoryBytes = new Map<string, number>();
  #waiting: Job[] = [];
  #addresses = new Map<string, string>();
  #interrupt: Halt | null = null;
  #halt: Halt | null = null;
  /** While set, no job starts. The login is renewed once none is running. */
  #needsLogin = false;
  #loggedInMs = 0;
  #preparationMs = 0;
  /** What the run waits for outside its checks, and since when it has waited for anything there. */
  #wait: { waitsFor: ResilienceMessage; sinceMs: number } | null = null;
  isDone = false;

  constructor(options: RunnerOptions = {}) {
    this.#options = options;
  }

  get assessment() {
    return this.#run.assessment;
  }

  /** Throws `project-unwell`, `no-traffic` or `bad-usage` if the observation leaves nothing to test. */
  step(inputs: readonly Input[], nowMs: number): Run['outbox'] {
    const run = this.#run;
    run.nowMs = nowMs;
    run.outbox = { effects: [], events: [] };
    const hadLostBlock = hasLostBlock(run);
    for (const input of inputs) {
      if (input.type === 'effect-ended') run.outcomes.set(input.id, input.failure);
      else if (input.type === 'login-expiring') this.#needsLogin = true;
      else if (input.type === 'memory') this.#memoryBytes.set(input.service, input.bytes);
      else if (input.type === 'interrupt')
        this.#interrupt ??= {
          end: input.by === 'stop' ? 'stopped' : 'aborted',
          note: message(`resilience.note.${input.by === 'stop' ? 'stopped' : input.by}`),
        };
      else {
        run.assessment.add(input);
        run.outbox.events.push(input);
      }
    }
    run.isInterrupted = this.#interrupt !== null;
    const { done = false, value: waitsFor } = this.#main.next();
    this.isDone = done;
    this.#wait = waitsFor ? { waitsFor, sinceMs: this.#wait?.sinceMs ?? nowMs } : null;
    if (hasLostBlock(run)) {
      if (!hadLostBlock) run.start({ type: 'send-writes', requests: [] });
      for (const effect of run.outbox.effects) if (effect.type === 'send-writes') effect.requests = [];
    }
    return run.outbox;
  }

  /** Changes whenever `progress` does, apart from the time remaining. */
  get version(): string {
    const counts = [this.assessment.version, this.#finished.length, this.#running.size];
    return JSON.stringify([this.#run.step, counts, this.#waits]);
  }

  get #waits(): NonNullable<ResilienceProgress['waits']> {
    const [{ nowMs }, wait] = [this.#run, this.#wait];
    if (wait !== null) return nowMs - wait.sinceMs < SILENT_MS ? [] : [{ overdue: null, waitsFor: wait.waitsFor }];
    return [...this.#running].flatMap(([{ fault, subjects }, { startMs, expectedMs: estimateMs, waitsFor }]) => {
      if (!waitsFor || nowMs - startMs < Math.max(SILENT_MS, OVERDUE_FACTOR * estimateMs)) return [];
      const check = `${fault}: ${subjects.map(edgeText).join(', ')}`;
      return { overdue: timed('resilience.wait.overdue', estimateMs, { check }), waitsFor };
    });
  }

  get #knowledge() {
    return {
      finished: this.#finished.flatMap(({ job, tookMs }) => (tookMs === null ? [] : { job, tookMs })),
      memoryBytes: this.#memoryBytes,
      preparationMs: this.#preparationMs,
    };
  }

  progress(): ResilienceProgress {
    const { step, nowMs, assessment } = this.#run;
    const knowledge = this.#knowledge;
    const durationOf = (job: Job): number => expectedMs(job, knowledge);
    const rest = new Map(
      [...this.#running].map(([job, { startMs }]) => [job, Math.max(0, durationOf(job) - (nowMs - startMs))]),
    );
    const jobs = [...this.#running.keys()];
    const last = jobs.findLast((job) => !isQuiet(job)) ?? jobs.at(-1);
    const report = assessment.plan && buildReport(assessment, nowMs);
    // Only the final report can tell whether experiments have compared the data.
    const warnings = report?.notes.filter((note) => !isDataUntested(note)) ?? [];
    return {
      step,
      trial: last === undefined ? null : { fault: last.fault, edge: last.subjects.map(edgeText).join(', ') },
      ...this.#checks,
      leftMs: remainingMs(this.#waiting, rest, durationOf),
      waits: this.#waits,
      running: jobs.flatMap(({ fault, subjects }) => subjects.map((subject) => ({ ...subject, fault }))),
      ...(report && { report, warnings, requests: report.requests ?? [] }),
    };
  }

  *#perform(): Procedure {
    const run = this.#run;
    const startMs = run.nowMs;
    yield* prepareWrites(run);
    this.#preparationMs = run.nowMs - startMs;
    yield* observe(run);
    requireWork(run);
    this.#addresses = new Map([...run.timeline.services].map(([service, { addresses }]) => [service, addresses]));
    const { normal, plan, faults } = run.assessment;
    if (normal === null || plan === null) return;
    this.#enqueue(normal, jobsOf(normal, plan, faults));
    this.#checks.of = this.#waiting.reduce((sum, job) => sum + checksIn(job), 0);
    run.step = 'trying';
    while (this.#interrupt === null && (this.#running.size > 0 || (this.#halt === null && this.#waiting.length > 0))) {
      if (this.#rateLimit.isHit) {
        yield* this.#waitOutRateLimit();
        continue;
      }
      this.#startJobs(normal);
      const before = this.#running.size;
      for (const [job, running] of this.#running) {
        const { done, value } = running.procedure.next();
        if (done) this.#running.delete(job);
        else running.waitsFor = value ?? running.waitsFor;
      }
      if (this.#needsLogin && this.#running.size === 0 && this.#halt === null) yield* this.#renewLogin(normal);
      if (this.#running.size === before) yield;
    }
    this.#running.clear();
    this.#waiting = [];
    const { end, note, broken } = this.#interrupt ?? this.#halt ?? { end: 'complete', note: null };
    if (note !== null) run.record({ type: 'note', note });
    const leaving = leave(run, normal, {
      addresses: this.#addresses,
      isTemporary: this.#options.isTemporary === true,
      calmMs: Math.max(normal.range.startMs, ...this.#finished.map(({ calmMs }) => calmMs)),
      unrepaired: broken,
    });
    const leftWorking = yield* run.waitingFor(message('resilience.wait.heal'), leaving);
    run.record({ type: 'ended', end, leftWorking });
  }

  *#waitOutRateLimit(): Procedure {
    const dropped = [...this.#running.keys()];
    this.#running.clear();
    this.#waiting.unshift(...(yield* this.#run.waitingFor(this.#rateLimit.wait, this.#rateLimit.waitOut(dropped))));
    for (const job of dropped) if (!this.#waiting.includes(job)) this.#checks.done += checksIn(job);
    const note = this.#rateLimit.exhaustion;
    if (note !== null) this.#halt ??= { end: 'stopped', note, broken: [] };
  }

  *#renewLogin(normal: Normal): Procedure {
    this.#needsLogin = false;
    const note = yield* renewLogin(this.#run, normal);
    this.#loggedInMs = this.#run.nowMs;
    if (note !== null) this.#halt = { end: 'complete', note, broken: [] };
  }

  #enqueue(normal: Normal, jobs: readonly Job[]): void {
    this.#waiting = inOrder([...this.#waiting, ...withWrites(normal, this.#run.timeline.responses.writers, jobs)]);
  }

  #startJobs(normal: Normal): void {
    const run = this.#run;
    // Under a fault, an application that cannot check a valid login may deny it.
    const sinceMs = Math.max(this.#loggedInMs, ...this.#finished.map(({ calmMs }) => calmMs));
    if (this.#options.renewsLogin && this.#running.size === 0)
      this.#needsLogin ||= loggedOut(run, normal, sinceMs) !== null;
    while (this.#halt === null && !this.#needsLogin && !(this.#options.isSerial && this.#running.size > 0)) {
      const running = [...this.#running.keys()];
      const hasOthers = [...running, ...this.#waiting].some((one) => one.restarts === null && !isQuiet(one));
      const due = this.#waiting.filter((one) => !(hasOthers && this.#risksLogin(one)));
      const job = nextJob(due, running, run.restarter !== null);
      if (job === undefined) return;
      this.#waiting = this.#waiting.filter((other) => other !== job);
      // Connections that turned out to be unused are not tested further.
      const subjects = job.subjects.filter((subject) => !run.assessment.isUnused(subject));
      this.#checks.done += checksIn(job) - checksIn({ ...job, subjects });
      if (subjects.length === 0) continue;
      job.subjects = subjects;
      if (job.restarts !== null) run.restarter = job;
      const procedure = this.#runJob(normal, job);
      this.#running.set(job, { procedure, startMs: run.nowMs, expectedMs: expectedMs(job, this.#knowledge) });
    }
  }

  /** A restart may end the session of the user's requests, after which nothing can be tested. */
  #risksLogin({ restarts }: Job): boolean {
    return restarts !== null && this.assessment.workload.requests.some(({ hasCredentials }) => hasCredentials);
  }

  *#runJob(normal: Normal, job: Job): Procedure {
    const run = this.#run;
    const end = yield* runJob(run, job, {
      normal,
      addresses: this.#addresses,
      calmMs: Math.max(
        normal.range.startMs,
        this.#loggedInMs,
        ...this.#finished.flatMap((one) => (areInConflict(one.job, job) ? one.calmMs : [])),
      ),
      renewLogin: this.#options.renewsLogin ? () => (this.#needsLogin = true) : null,
      halt: (note) => (this.#halt ??= { end: 'complete', note, broken: [] }),
      giveUp: (abnormal) => this.#giveUp(job, abnormal),
      sharesWrites: () => [...this.#running.keys()].some((other) => other !== job && other.writes),
    });
    this.#finished.push({ job, ...end });
    this.#checks.done += checksIn(job);
    this.#enqueue(normal, yield* sequelsOf(run, normal, job));
  }

  #giveUp(job: Job, abnormal: readonly Usage[]): void {
    const counts = { ...this.#checks, done: this.#checks.done + checksIn(job) };
    if (lacksClients(this.#run, job)) this.#halt ??= { end: 'stopped', note: message('resilience.note.clients-left') };
    // A failure of the application on the host is a finding, and only the user can restart it.
    this.#halt ??= job.services.has(HOST)
      ? { end: 'complete', note: message('resilience.note.host-down'), broken: [] }
      : { end: 'aborted', note: message('resilience.note.unwell', counts), broken: abnormal.map(connectionKey) };
  }
}
