/** A client that submits batches with idempotency keys, so that it can retry after a timeout. */
import type { MasterResponse } from '../master/decisions/core-types.ts';
import type { SimMasterRequest } from './adapters/master.ts';
import { MasterClient } from './master-client.ts';

/** Identifies a submitted batch. Each task's payload carries it as `order`, so that invariants can count the tasks. */
export type BatchIdentity = { name: string; size: number };

const ATTEMPTS_MAX = 8;
const SIZE_MAX = 8;

export class BatchClient extends MasterClient {
  readonly #keys: string[] = [];
  #batchCount = 0;

  protected act(): void {
    if (this.random.chance(0.1)) this.#submitConflicting();
    else this.#submit();
  }

  #submit(): void {
    const identity = this.#nextBatch();
    this.#keys.push(identity.name);
    this.#submitWithRetries(identity, 1);
  }

  /**
   * Submits a new batch under an idempotency key that was already used. The master must not mistake it for the earlier
   * batch.
   */
  #submitConflicting(): void {
    const key = this.random.pick(this.#keys);
    if (key === undefined) return;
    const other = this.#nextBatch();
    this.request(submission(other, other.name, key), (result) => {
      if (result.outcome === 'answered') this.#countResponse(result.response as MasterResponse);
    });
  }

  #nextBatch(): BatchIdentity {
    this.#batchCount += 1;
    return { name: `${this.name}-order-${this.#batchCount}`, size: 1 + this.random.integer(SIZE_MAX) };
  }

  /**
   * Submits a batch, retrying until there is a response or the attempts run out. As with the HTTP API, each attempt has
   * a new batch id, so only the idempotency key identifies a duplicate.
   */
  #submitWithRetries(identity: BatchIdentity, attempt: number): void {
    this.request(submission(identity, `${identity.name}-try-${attempt}`), (result) => {
      if (result.outcome === 'answered') {
        const response = result.response as MasterResponse;
        this.#countResponse(response);
        // Retry only if the master is still starting. Any other response is final.
        if (response.kind !== 'refused' || response.code !== 'starting') return;
      }
      if (attempt >= ATTEMPTS_MAX) return;
      this.count('batchRetries');
      this.later(() => this.#submitWithRetries(identity, attempt + 1));
    });
  }

  #countResponse(response: MasterResponse): void {
    if (response.kind === 'batch') this.count('batches');
    if (response.kind === 'refused') this.count(response.code === 'conflict' ? 'batchConflicts' : 'batchesRefused');
  }
}

function submission(identity: BatchIdentity, id: string, key = identity.name): SimMasterRequest {
  const tasks = Array.from({ length: identity.size }, (_, at) => ({
    id: '',
    kind: 'echo' as const,
    form: 'kind' as const,
    // A poison task fails on every attempt, so that some batches end with a failed task.
    payload: { order: identity, isPoison: at === 2 && identity.size === 5 },
    keyed: false,
  }));
  const batch = { id, name: null, hash: identity.name };
  return { t: 'submit-batch', batch, tasks, idempotency: { key, hash: identity.name } };
}
