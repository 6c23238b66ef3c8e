/**
 * Client for durable tasks. A task is on disk once it is acknowledged, and its result once a read reports it as done.
 */
import { HttpClient } from './http-client.ts';
import type { Stage } from './processes.ts';

const EXPECTED = '20';
const FINISH_LIMIT_MS = 60_000;

type Run = { tasks: number; batch: number; inFlight: number; payload: string };

export class DurableClient {
  readonly #stage: Stage;
  readonly #port: number;
  readonly #reader: HttpClient;
  readonly #clients: HttpClient[] = [];

  constructor(stage: Stage, port: number) {
    this.#stage = stage;
    this.#port = port;
    this.#reader = new HttpClient(port);
  }

  /** Seconds from the first enqueue until all results are stored. A sample of the results is checked afterwards. */
  async enqueueAndFinish({ tasks, batch, inFlight, payload }: Run): Promise<number> {
    while (this.#clients.length < inFlight) this.#clients.push(new HttpClient(this.#port));
    const before = await this.#counts();
    const body = batch === 1 ? { payload } : { tasks: Array.from({ length: batch }, () => ({ payload })) };
    const [path, text] = [batch === 1 ? '/submit-task' : '/tasks/batch', JSON.stringify(body)];
    let left = tasks / batch;
    const startedMs = performance.now();
    const enqueue = async (client: HttpClient): Promise<void> => {
      while (left-- > 0) await client.expect(201, 'POST', path, text);
    };
    await Promise.all(this.#clients.slice(0, inFlight).map(enqueue));
    await this.#awaitDone(before.done + tasks);
    const tookS = (performance.now() - startedMs) / 1_000;
    const after = await this.#counts();
    if (after.failed !== before.failed) throw new Error(`${after.failed - before.failed} tasks failed`);
    await this.#checkSample();
    return tookS;
  }

  /** Latencies in ms from enqueue until the client has the result, one task at a time. */
  async roundTrips(seconds: number, payload: string): Promise<number[]> {
    const timesMs: number[] = [];
    const endMs = performance.now() + seconds * 1_000;
    while (performance.now() < endMs) {
      const startedMs = performance.now();
      const result = await this.#submitAndPoll(payload);
      timesMs.push(performance.now() - startedMs);
      if (result !== EXPECTED) throw new Error(`${payload} gave ${String(result)}`);
    }
    return timesMs;
  }

  close(): void {
    for (const client of [this.#reader, ...this.#clients]) client.close();
  }

  async #submitAndPoll(payload: string): Promise<unknown> {
    const accepted = await this.#reader.expect(201, 'POST', '/submit-task', JSON.stringify({ payload }));
    const { taskId } = JSON.parse(accepted) as { taskId: string };
    for (;;) {
      const view = JSON.parse(await this.#reader.expect(200, 'GET', `/tasks/${taskId}?wait=5s`)) as View;
      if (view.status === 'failed') throw new Error(`a task failed: ${view.error}`);
      if (view.status === 'done') return view.result;
    }
  }

  async #awaitDone(total: number): Promise<void> {
    await this.#stage.until(
      `${total} tasks are done`,
      async () => (await this.#counts()).done >= total,
      FINISH_LIMIT_MS,
    );
    // The counters run ahead of the disk, but a task listing only returns once its content is synced.
    await this.#reader.expect(200, 'GET', '/tasks?limit=1');
  }

  async #counts(): Promise<{ done: number; failed: number }> {
    const text = await this.#reader.expect(200, 'GET', '/metrics');
    const read = (name: string): number => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(text)?.[1] ?? 0);
    return { done: read('orrery_tasks_done_total'), failed: read('orrery_tasks_failed_total') };
  }

  async #checkSample(): Promise<void> {
    const views = JSON.parse(await this.#reader.expect(200, 'GET', '/tasks?limit=100')) as View[];
    if (views.length === 0 || views.some(({ result }) => result !== EXPECTED)) {
      throw new Error('a stored result is wrong');
    }
  }
}

type View = { status: string; result: unknown; error: string | null };
