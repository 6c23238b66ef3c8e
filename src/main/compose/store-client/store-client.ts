/**
 * The panel's handle on a store client: a helper container that connects to a project's databases
 * (containers/compose/store-client).
 */
import type { OrreryError } from '#protocol/errors.ts';
import type { StoreCall, StoreInput, StoreMessage, StoreResult } from '#protocol/store-client.ts';
import type { StoreClientProcess } from '../../shared/engine/docker/docker-engine-store-clients.ts';
import { SidecarClock } from '../../shared/engine/sidecar-clock.ts';
import { CallChannel } from './call-channel.ts';

export type StorePush = Extract<StoreMessage, { type: 'roles' | 'writes' }>;

export class StoreClient {
  /** Resolves with the reason once the client has exited. */
  readonly ended: Promise<OrreryError>;
  readonly #process: StoreClientProcess;
  readonly #clock: SidecarClock | undefined;
  readonly #channel: CallChannel<StorePush>;
  readonly #listeners = new Set<(push: StorePush) => void>();
  readonly #joined = new Set<string>();
  #joining: Promise<unknown> = Promise.resolve();
  #addresses: readonly string[] = [];

  constructor(process: StoreClientProcess) {
    this.#process = process;
    this.#channel = new CallChannel(process, (push) => {
      const timed = this.#inPanelTime(push);
      for (const listener of this.#listeners) listener(timed);
    });
    this.#clock = process.time && new SidecarClock(process.time, () => this.call('now', {}));
    this.ended = this.#channel.ended;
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
    return this.#channel.call(call, input) as Promise<StoreResult<Call>>;
  }

  /** Subscribes to the client's role updates and write results, in panel time. Returns a function that unsubscribes. */
  subscribe(listener: (push: StorePush) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  close(): Promise<void> {
    return this.#channel.close();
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
}
