/**
 * The panel's handle on a store client: a helper container that connects to a project's databases
 * (containers/compose/store-client).
 */
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { StoreCall, StoreInput, StoreMessage, StoreResult } from '#protocol/store-client.ts';
import type { StoreClientProcess } from '../../shared/engine/docker/docker-engine-store-clients.ts';
import { SidecarClock } from '../../shared/engine/sidecar-clock.ts';

export type StorePush = Extract<StoreMessage, { type: 'roles' | 'writes' }>;

export class StoreClient {
  /** Resolves with the reason once the client has exited. */
  readonly ended: Promise<OrreryError>;
  readonly #process: StoreClientProcess;
  readonly #clock: SidecarClock | undefined;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #listeners = new Set<(push: StorePush) => void>();
  readonly #joined = new Set<string>();
  #joining: Promise<unknown> = Promise.resolve();
  #addresses: readonly string[] = [];
  #lastId = 0;
  #failure: OrreryError | null = null;

  constructor(process: StoreClientProcess) {
    this.#process = process;
    this.#clock = process.time && new SidecarClock(process.time, () => this.call('now', {}));
    this.ended = this.#read()
      .then(() => process.errors() || 'it was stopped', messageOf)
      .then((reason) => {
        const failure = (this.#failure = new OrreryError('store-client-failed', { reason }));
        for (const { reject } of this.#pending.values()) reject(failure);
        return failure;
      });
  }

  /** The client's IP addresses, as of the last `join`. */
  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** Connects the client to the networks of these containers. Skips containers that it has joined before. */
  join(containers: readonly string[]): Promise<void> {
    const joining = this.#joining.then(async () => {
      const added = containers.filter((id) => !this.#joined.has(id));
      if (added.length === 0) return;
      this.#addresses = await this.#process.join(added);
      for (const id of added) this.#joined.add(id);
    });
    this.#joining = joining.catch(() => undefined);
    return joining;
  }

  /**
   * Calls the store client. Rejects with `store-call-failed` if the database returns an error or no response, and with
   * `store-client-failed` if the client has exited.
   */
  call<Call extends StoreCall>(call: Call, input: StoreInput<Call>): Promise<StoreResult<Call>> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const id = (this.#lastId += 1);
    const response = Promise.withResolvers<unknown>();
    this.#pending.set(id, response);
    this.#process.write(JSON.stringify({ id, call, input }));
    return response.promise as Promise<StoreResult<Call>>;
  }

  /** Subscribes to the client's role updates and write results, in panel time. Returns a function that unsubscribes. */
  subscribe(listener: (push: StorePush) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Removes the client's container. Errors are ignored, because a client also exits by itself when the panel does. */
  async close(): Promise<void> {
    await this.#process.close().catch(() => undefined);
  }

  #inPanelTime(push: StorePush): StorePush {
    const { time } = this.#process;
    if (time === undefined || push.type !== 'writes') return push;
    this.#clock?.follow();
    const writes = push.writes.map((write) => ({
      ...write,
      startMs: time.toPanel(write.startMs),
      endMs: time.toPanel(write.endMs),
    }));
    return { ...push, writes };
  }

  async #read(): Promise<void> {
    for await (const line of this.#process.lines) {
      const message = JSON.parse(line) as StoreMessage;
      if (message.type === 'roles' || message.type === 'writes') {
        const push = this.#inPanelTime(message);
        for (const listener of this.#listeners) listener(push);
        continue;
      }
      const response = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if (message.type === 'result') response?.resolve(message.result);
      else response?.reject(new OrreryError('store-call-failed', { reason: message.error }));
    }
  }
}
