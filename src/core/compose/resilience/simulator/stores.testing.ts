/** The user's writes to a simulated project, and the jobs that they queue. */
import type { Task } from './clock.testing.ts';
import type { QueueConsumer, Step } from './model.testing.ts';
import type { Cause, Message, Reply } from './network.testing.ts';
import type { Process } from './process.testing.ts';
import type { World } from './world.testing.ts';

/** A job that a worker has taken is given to another after this time. */
const LOCK_MS = 5_000;
/** How long a job computes before its first call. */
const JOB_MS = 300;
/** The jobs of a batch begin this far apart. */
const TAKE_MS = 5;

/** `cause` is the request that queued it. It is not handed out before `lockedUntilMs`. */
type Job = { cause: Cause; lockedUntilMs: number };

export class Stores {
  /** The indexes of the write requests that are not being sent. */
  readonly paused = new Set<number>();
  readonly #world: World;
  readonly #queues = new Map<string, Job[]>();
  #inFlight = 0;

  constructor(world: World, writers: number[]) {
    this.#world = world;
    if (writers.length > 0) world.inbox.push({ type: 'writers', atMs: world.clock.nowMs, requests: writers });
  }

  #jobsIn(store: string, queue: string): Job[] {
    const jobs = this.#queues.get(`${store} ${queue}`) ?? [];
    this.#queues.set(`${store} ${queue}`, jobs);
    return jobs;
  }

  /** Applies a call that the callee has served. */
  apply({ step: { to, enqueues }, cause }: Message): void {
    if (enqueues && cause) this.#jobsIn(to, enqueues).push({ cause, lockedUntilMs: 0 });
  }

  /** Sends one copy of a write request, and records its response. */
  *write(own: number, { id: serial }: Cause, send: Task<Reply>): Task {
    const { clock, inbox } = this.#world;
    const startMs = clock.nowMs;
    this.#inFlight += 1;
    const { outcome, status = null, flags } = yield* send;
    this.#inFlight -= 1;
    if (outcome !== 'refused')
      inbox.push({ type: 'write', atMs: clock.nowMs, serial, own, startMs, status, location: null, ...flags });
  }

  *drain(): Task {
    while (this.#inFlight > 0) yield* this.#world.clock.sleep(20);
  }

  /** Polls a queue, and works on each of its jobs. */
  *consume(process: Process, consumer: QueueConsumer): Task {
    const { clock } = this.#world;
    const poll: Step = { to: consumer.to, command: 'EVALSHA', timeoutMs: 1_000 };
    const jobs = this.#jobsIn(consumer.to, consumer.queue);
    for (; ; yield* clock.sleep(150)) {
      if (!process.isListening || !(yield* process.client.perform(poll))) continue;
      for (const job of jobs.filter(({ lockedUntilMs }) => lockedUntilMs <= clock.nowMs).slice(0, consumer.batch)) {
        job.lockedUntilMs = clock.nowMs + LOCK_MS;
        process.spawn(this.#run(process, consumer, jobs, job));
        if (consumer.batch !== undefined) yield* clock.sleep(TAKE_MS);
      }
    }
  }

  *#run(process: Process, { steps, retryMs = 1_000 }: QueueConsumer, jobs: Job[], job: Job): Task {
    if (!(yield* process.work(steps, job.cause, JOB_MS))) job.lockedUntilMs = this.#world.clock.nowMs + retryMs;
    else if (jobs.includes(job)) jobs.splice(jobs.indexOf(job), 1);
  }
}
