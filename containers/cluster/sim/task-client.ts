/** A client of the master that submits tasks, waits for some of them, and retries after a timeout. */
import type { TaskSpec } from '../master/queue/task-row.ts';
import type { MasterResponse } from '../master/decisions/core-types.ts';
import type { SimMasterRequest } from './adapters/master.ts';
import { MasterClient, type ClientResult } from './master-client.ts';

const ATTEMPTS_MAX = 6;

/** Whether the payload marks a poison task, which fails on every attempt. */
export function isPoison(payload: unknown): boolean {
  return typeof payload === 'object' && payload !== null && 'isPoison' in payload && payload.isPoison === true;
}

export class TaskClient extends MasterClient {
  readonly #ids: string[] = [];
  /** Ids of the tasks that were submitted with an idempotency key. */
  readonly #keyedIds: string[] = [];

  protected act(): void {
    const existingId = this.random.pick(this.#ids);
    if (existingId !== undefined && this.random.chance(0.15)) this.#read(existingId);
    else if (this.random.chance(0.05)) this.#submitConflicting();
    else this.#submit();
  }

  #submit(): void {
    const id = `${this.name}-${this.#ids.length + 1}`;
    this.count('submitted');
    const keyed = this.random.chance(0.6);
    const payload = { of: id, isPoison: this.random.chance(0.03) };
    const spec: TaskSpec = { id, kind: 'echo', form: 'kind', payload, keyed };
    const waitMs = this.random.chance(0.4) ? this.random.between(50, 1_000) : null;
    const queue = this.random.chance(0.9);
    // Give some synchronous requests a deadline. Turn some of those into `fruit` tasks, which are not idempotent.
    const deadlineMs = waitMs !== null && this.random.chance(0.5) ? this.random.between(20, waitMs) : undefined;
    if (deadlineMs !== undefined && this.random.chance(0.4)) spec.kind = 'fruit';
    this.#ids.push(id);
    if (spec.keyed) this.#keyedIds.push(id);
    const submission: SimMasterRequest = {
      t: 'submit',
      spec,
      waitMs,
      queue,
      ...(deadlineMs !== undefined && { deadlineMs }),
    };
    this.request(submission, (response) => this.#onSubmitResult(spec, waitMs, response, 1));
  }

  #onSubmitResult(spec: TaskSpec, waitMs: number | null, result: ClientResult, attempts: number): void {
    if (result.outcome === 'answered') {
      this.#countResponse(result.response as MasterResponse);
      return;
    }
    if (result.outcome === 'unknown') this.count('unknown');
    // With an idempotency key, a retry is always safe. Without one, retry only if the request definitely did not
    // arrive.
    const mayRetry = spec.keyed || result.outcome === 'unreachable';
    if (!mayRetry || attempts >= ATTEMPTS_MAX) return;
    this.later(() =>
      this.request({ t: 'submit', spec, waitMs, queue: true }, (response) =>
        this.#onSubmitResult(spec, waitMs, response, attempts + 1),
      ),
    );
  }

  /**
   * Submits a different payload under an id that is already in use. The master must never treat it as the same task.
   */
  #submitConflicting(): void {
    const id = this.random.pick(this.#keyedIds);
    if (id === undefined) return;
    const spec: TaskSpec = { id, kind: 'echo', form: 'kind', payload: { of: 'something else' }, keyed: true };
    this.request({ t: 'submit', spec, waitMs: null, queue: true }, (result) => {
      if (result.outcome === 'answered') this.#countResponse(result.response as MasterResponse);
    });
  }

  #read(task: string): void {
    this.count('reads');
    this.request({ t: 'read', task }, () => undefined);
  }

  #countResponse(response: MasterResponse): void {
    if (response.kind === 'accepted') this.count('accepted');
    else if (response.kind === 'task') this.count('finished');
    else this.count(response.kind === 'refused' && response.code === 'conflict' ? 'conflicts' : 'refused');
  }
}
