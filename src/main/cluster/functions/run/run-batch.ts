/** A run's batch in the master's queue. Every request is repeated while the master is away. */
import { randomUUID } from 'node:crypto';
import { Agent } from 'node:http';
import { OrreryError } from '#protocol/errors.ts';
import type { ChunksChange } from '#protocol/function-control.ts';
import type { AttemptsResponse, TaskView } from '#protocol/tasks.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import { callNode, jsonOf, type ControlEndpoint } from '../../../shared/system/node-http.ts';
import { isTransient } from '../transient.ts';

const WAIT_S = 20;
const RETRY_MS = 100;

/** `lostAt` names the workers that died with the task. */
export type FinishedChunk = { id: string; task: TaskView; lostAt: string[] };

export class RunBatch {
  readonly #run: string;
  readonly #master: () => ControlEndpoint;
  readonly #signal: AbortSignal;
  readonly #agent = new Agent({ keepAlive: true });
  #stored: string[] = [];

  constructor(run: string, master: () => ControlEndpoint, signal: AbortSignal) {
    this.#run = run;
    this.#master = master;
    this.#signal = signal;
    signal.addEventListener('abort', () => this.#agent.destroy());
  }

  /** Queues a task, and resolves when its outcome is durable. */
  async execute(kind: string, payload: string): Promise<FinishedChunk> {
    const id = randomUUID();
    for (;;) {
      const change: ChunksChange = { add: [{ id, kind, payload }], remove: this.#stored.splice(0) };
      await this.#request(`/control/runs/${this.#run}`, change);
      try {
        let task: TaskView;
        do task = await this.#request<TaskView>(`/tasks/${id}?wait=${WAIT_S}s`);
        while (task.status !== 'done' && task.status !== 'failed');
        return { id, task, lostAt: task.attempts > 1 ? await this.#lostAt(id) : [] };
      } catch (error) {
        // A master that is short of memory evicts finished tasks. The task then runs again.
        if (!(error instanceof OrreryError && error.code === 'not-found')) throw error;
      }
    }
  }

  /** The master removes these tasks with the next request. */
  release(ids: readonly string[]): void {
    this.#stored.push(...ids);
  }

  async #lostAt(id: string): Promise<string[]> {
    const { history } = await this.#request<AttemptsResponse>(`/tasks/${id}/attempts`);
    return history.flatMap((event, at) => {
      const next = history[at + 1];
      return event.what === 'leased' && next?.what === 'retried' && /dead|restarted/.test(next.reason)
        ? [event.worker]
        : [];
    });
  }

  async #request<Answer>(path: string, json?: unknown): Promise<Answer> {
    const body = json === undefined ? {} : { body: JSON.stringify(json) };
    for (;;) {
      this.#signal.throwIfAborted();
      const { base, secret } = this.#master();
      const headers = { Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json' };
      try {
        const method = json === undefined ? 'GET' : 'POST';
        const response = await callNode({
          method,
          base,
          path,
          headers,
          ...body,
          agent: this.#agent,
          timeoutMs: 2 * WAIT_S * 1_000,
        });
        return (response.bytes.length === 0 ? null : jsonOf(response)) as Answer;
      } catch (error) {
        if (!isTransient(error)) throw error;
        await pause(RETRY_MS, this.#signal);
      }
    }
  }
}
