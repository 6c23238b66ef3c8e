/** A worker's HTTP requests to the panel, through a tunnel at the master. */
import { once } from 'node:events';
import { Agent, request, type IncomingMessage } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { openTunnel } from '../../tunnel.ts';

const RETRY_MS = 100;
/** A tunnel without traffic for this long is replaced, because its other end may have vanished. */
const IDLE_MS = 60_000;

/** The panel's own refusal, which another attempt would get again. */
export class Refused extends Error {}

export type PanelRequest<Result> = {
  method: 'GET' | 'POST';
  path: string;
  /** Called for each attempt. */
  body?: () => Readable | string;
  read(response: IncomingMessage): Promise<Result>;
  signal: AbortSignal;
};

export class PanelClient {
  readonly #agent = new Agent({ keepAlive: true });

  constructor(relay: string, secret: string) {
    this.#agent.createConnection = (_, onOpen) => {
      const opened = onOpen as (error: unknown, socket?: Duplex) => void;
      openTunnel({ base: `http://${relay}`, secret }, 'worker', AbortSignal.timeout(IDLE_MS)).then(
        (socket) => opened(null, socket),
        opened,
      );
      return undefined;
    };
  }

  /** Repeats the request while the master or the panel is away. Throws `Refused`, or the error of a local file. */
  async request<Result>(options: PanelRequest<Result>): Promise<Result> {
    for (;;) {
      try {
        return await this.#attempt(options);
      } catch (error) {
        const { syscall = '', code = '' } = error as NodeJS.ErrnoException;
        if (error instanceof Refused || syscall === 'open' || code === 'ENOSPC') throw error;
        await delay(RETRY_MS, undefined, { signal: options.signal });
      }
    }
  }

  async #attempt<Result>({ method, path, body, read, signal }: PanelRequest<Result>): Promise<Result> {
    const outgoing = request({ method, path, agent: this.#agent, signal, timeout: IDLE_MS });
    outgoing.on('timeout', () => outgoing.destroy()).on('error', () => undefined);
    const content = body?.();
    if (typeof content === 'object') {
      content.on('error', (error) => outgoing.destroy(error)).pipe(outgoing);
      outgoing.once('close', () => content.destroy());
    } else outgoing.end(content);
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Refused(await textOf(response));
    return read(response);
  }
}

export const textOf = async (response: IncomingMessage): Promise<string> =>
  Buffer.concat(await response.toArray()).toString();
