/** Calls a helper container that responds in lines of JSON. */
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { TapProcess } from '../../shared/engine/tap-host.ts';

type Response = { type: 'result'; id: number; result: unknown } | { type: 'error'; id: number; error: string };

export class CallChannel<Push = never> {
  /** Resolves with the reason once the helper has exited. */
  readonly ended: Promise<OrreryError>;
  readonly #process: TapProcess;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = 0;
  #failure: OrreryError | null = null;

  /** `onPush` gets the messages that are no response. */
  constructor(process: TapProcess, onPush?: (push: Push) => void) {
    this.#process = process;
    this.ended = this.#read(onPush)
      .then(() => process.errors() || 'it was stopped', messageOf)
      .then((reason) => {
        const failure = (this.#failure = new OrreryError('store-client-failed', { reason }));
        for (const { reject } of this.#pending.values()) reject(failure);
        return failure;
      });
  }

  /** Rejects with `store-call-failed` if the helper returns an error, and with `store-client-failed` if it has exited. */
  call(call: string, input: unknown): Promise<unknown> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const [id, response] = [(this.#lastId += 1), Promise.withResolvers<unknown>()];
    this.#pending.set(id, response);
    this.#process.write(JSON.stringify({ id, call, input }));
    return response.promise;
  }

  /** Removes the container. Errors are ignored, because a helper also exits by itself when the panel does. */
  async close(): Promise<void> {
    await this.#process.close().catch(() => undefined);
  }

  async #read(onPush?: (push: Push) => void): Promise<void> {
    for await (const line of this.#process.lines) {
      const message = JSON.parse(line) as Response;
      const response = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if (message.type === 'result') response?.resolve(message.result);
      else if (message.type === 'error')
        response?.reject(new OrreryError('store-call-failed', { reason: message.error }));
      else onPush?.(message);
    }
  }
}
