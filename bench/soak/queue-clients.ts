/** Task queue clients that record acknowledgements and verify that the acknowledged tasks complete. */
import { setTimeout as pause } from 'node:timers/promises';
import type { BatchEvent, BatchView, TaskView } from '#protocol/tasks.ts';

const TICK_MS = 10;
const TASKS_PER_BATCH = 5;
/** Every nth enqueue is a batch. */
const BATCH_EVERY = 10;
/** Limit on enqueues in flight while the master is down. */
const OPEN_MAX = 100;
const RETRY_MS = 50;
const PAGE = 1_000;
const OUTCOME_LIMIT_MS = 60_000;

/** The master's HTTP API; rejects with a TypeError when the master is unreachable. */
export type QueueApi = {
  request(
    path: string,
    body?: unknown,
    headers?: Record<string, string>,
  ): Promise<{ status: number; json: Record<string, unknown> }>;
};

/** Tasks acknowledged with status 201: the expected result by task id, and the batch ids. */
type Acknowledged = { results: Map<string, string>; batches: string[] };

export class Producer {
  enqueues = 0;
  unknown = 0;
  /** Rejects on an unexpected response. */
  readonly failed: Promise<never>;
  readonly #api: QueueApi;
  readonly #open = new Set<Promise<void>>();
  readonly #perSecond: number;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;
  #fail: (error: unknown) => void = () => {};
  #told: Acknowledged = { results: new Map(), batches: [] };
  #asked = 0;
  #owed = 0;

  constructor(api: QueueApi, perSecond: number) {
    this.#api = api;
    this.#perSecond = perSecond;
    this.failed = new Promise((_, reject) => (this.#fail = reject));
    // Avoids an unhandled rejection while no caller is waiting.
    this.failed.catch(() => {});
  }

  start(): void {
    let lastMs = performance.now();
    this.#timer = setInterval(() => {
      const nowMs = performance.now();
      this.#owed += ((nowMs - lastMs) * this.#perSecond) / 1_000;
      lastMs = nowMs;
      // Cap the backlog, so that requests that were due while the master was down are not all sent at once.
      this.#owed = Math.min(this.#owed, OPEN_MAX / 2);
      for (; this.#owed >= 1 && this.#open.size < OPEN_MAX; this.#owed--) this.#ask(this.#asked++);
    }, TICK_MS);
  }

  /** Returns the acknowledgements since the last call. */
  take(): Acknowledged {
    const told = this.#told;
    this.#told = { results: new Map(), batches: [] };
    return told;
  }

  stop(): void {
    this.#stopped = true;
    clearInterval(this.#timer);
  }

  /** Resolves when no request is in flight. */
  async finish(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.race([Promise.all(this.#open), this.failed]);
  }

  #ask(n: number): void {
    const asked: Promise<void> = this.#enqueue(n)
      .catch(this.#fail)
      .finally(() => this.#open.delete(asked));
    this.#open.add(asked);
  }

  /** Uses an idempotency key, so that a request with an unknown outcome can be retried. */
  async #enqueue(n: number): Promise<void> {
    const isBatch = n % BATCH_EVERY === 0;
    const values = isBatch ? Array.from({ length: TASKS_PER_BATCH }, (_, at) => n + at) : [n];
    const tasks = values.map((value) => ({ payload: `${value} * 2` }));
    const [path, body] = isBatch ? ['/tasks/batch', { tasks }] : ['/submit-task', tasks[0]];
    const { status, json } = await this.#answerTo(path as string, body, `enqueue-${n}`);
    if (status !== 201) throw new Error(`enqueue ${n} was answered ${status}: ${JSON.stringify(json)}`);
    const ids = isBatch ? (json['ids'] as string[]) : [String(json['taskId'])];
    ids.forEach((id, at) => this.#told.results.set(id, String((values[at] ?? 0) * 2)));
    if (isBatch) this.#told.batches.push((json['batch'] as BatchView).id);
    this.enqueues++;
  }

  async #answerTo(path: string, body: unknown, key: string) {
    for (let tries = 1; ; tries++) {
      try {
        return await this.#api.request(path, body, { 'Idempotency-Key': key });
      } catch (error) {
        if (!(error instanceof TypeError) || this.#stopped) throw error;
        if (tries === 1) this.unknown++;
        await pause(RETRY_MS);
      }
    }
  }
}

export class Checker {
  tasks = 0;
  batches = 0;
  readonly #api: QueueApi;
  /** Expected results of acknowledged tasks that have not been seen as done yet, by task id. */
  readonly #owed = new Map<string, string>();
  readonly #owedBatches = new Set<string>();
  readonly #ended = new Set<string>();
  #lastEvent = 0;

  constructor(api: QueueApi) {
    this.#api = api;
  }

  /** Every acknowledged task must exist; unfinished ones are checked again next time. */
  async check({ results, batches }: Acknowledged): Promise<void> {
    for (const [id, result] of results) this.#owed.set(id, result);
    for (const batch of batches) this.#owedBatches.add(batch);
    await this.#readTasks();
    await this.#readEvents();
  }

  /** Waits until every task and batch has finished. */
  async finish(): Promise<void> {
    const deadlineMs = performance.now() + OUTCOME_LIMIT_MS;
    while (this.#owed.size + this.#owedBatches.size > 0) {
      const left = [...this.#owed.keys(), ...this.#owedBatches];
      if (performance.now() > deadlineMs) throw new Error(`never ended: ${left.slice(0, 10).join(', ')}`);
      await pause(100);
      await this.check({ results: new Map(), batches: [] });
    }
  }

  /** Pages through the tasks, newest first, until all outstanding ones were seen. */
  async #readTasks(): Promise<void> {
    const unseen = new Set(this.#owed.keys());
    let after = '';
    while (unseen.size > 0) {
      const page = (await this.#ask(`/tasks?limit=${PAGE}${after}`)) as TaskView[];
      const last = page.at(-1);
      if (last === undefined) throw new Error(`acknowledged and not there: ${[...unseen].slice(0, 10).join(', ')}`);
      for (const { id, status, result } of page) {
        const wanted = this.#owed.get(id);
        if (!unseen.delete(id) || status === 'pending' || status === 'assigned') continue;
        if (status !== 'done' || result !== wanted) throw new Error(`task ${id} is ${status} with ${result}`);
        this.#owed.delete(id);
        this.tasks++;
      }
      after = `&after=${encodeURIComponent(last.id)}`;
    }
  }

  /** Event numbers must have no gaps and always map to the same batch; each batch appears at most once. */
  async #readEvents(): Promise<void> {
    for (;;) {
      const events = (await this.#ask(`/batch-events?limit=${PAGE}&after=${this.#lastEvent}`)) as BatchEvent[];
      if (events.length === 0) return;
      for (const { number, batch, state } of events) {
        if (number !== ++this.#lastEvent) throw new Error(`event ${number} came where ${this.#lastEvent} is due`);
        if (state !== 'complete') throw new Error(`batch ${batch} ended ${state}`);
        if (this.#ended.has(batch)) throw new Error(`batch ${batch} ended twice`);
        this.#ended.add(batch);
        this.batches++;
      }
      for (const batch of this.#ended) this.#owedBatches.delete(batch);
    }
  }

  async #ask(path: string): Promise<unknown> {
    const deadlineMs = performance.now() + OUTCOME_LIMIT_MS;
    for (;;) {
      try {
        const { status, json } = await this.#api.request(path);
        if (status !== 200) throw new Error(`${path} was answered ${status}: ${JSON.stringify(json)}`);
        return json;
      } catch (error) {
        if (!(error instanceof TypeError) || performance.now() > deadlineMs) throw error;
        await pause(RETRY_MS);
      }
    }
  }
}
