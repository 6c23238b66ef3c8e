/** Watches the engine's events and periodically lists its nodes, to detect loss and recovery of the connection. */
import { toOrreryError } from '#protocol/errors.ts';
import type { ContainerEngine, EngineEvent } from '../../shared/engine/engine.ts';
import { pause } from '../../shared/engine/concurrency.ts';

/** Interval at which all nodes are listed again, to make up for any missed events. */
const LIST_EVERY_MS = 5_000;
const RETRY_FIRST_MS = 100;
const RETRY_MAX_MS = 2_000;

export type EngineWatchListener = {
  onEvent(event: EngineEvent): void;
  /**
   * Lists the engine's nodes and applies the result unless `signal` has aborted. Rejects if the engine is unreachable.
   */
  list(signal: AbortSignal): Promise<void>;
  onLost(reason: string): void;
};

/**
 * Watches the engine until `close` is called. After `onLost`, the next successful `list` call means that the engine has
 * recovered.
 */
export function watchEngine(engine: ContainerEngine, listener: EngineWatchListener) {
  const abort = new AbortController();
  const { signal } = abort;

  const list = (): Promise<void> => listener.list(signal).catch(reportLost);

  function reportLost(error: unknown): void {
    if (signal.aborted) return;
    const { details, error: message, todo } = toOrreryError(error).toBody();
    listener.onLost(String(details?.['reason'] ?? `${message} ${todo}`));
  }

  /** Follows the engine's events, reconnecting with backoff. Lists the nodes each time the stream opens. */
  async function listen(resolveFirst: () => void): Promise<void> {
    let retryMs = RETRY_FIRST_MS;
    while (!signal.aborted) {
      try {
        const onListening = () => {
          retryMs = RETRY_FIRST_MS;
          list().then(resolveFirst, resolveFirst);
        };
        for await (const event of engine.events(signal, onListening)) listener.onEvent(event);
        reportLost('its events ended');
      } catch (error) {
        reportLost(error);
      }
      resolveFirst();
      await pause(retryMs, signal);
      retryMs = Math.min(RETRY_MAX_MS, retryMs * 2);
    }
    resolveFirst();
  }

  const timer = setInterval(() => void list().catch(() => undefined), LIST_EVERY_MS);
  return {
    /** Resolves after the first listing, or as soon as the engine turns out to be unreachable. */
    first: new Promise<void>((resolve) => {
      listen(resolve).catch(() => resolve());
    }),
    close() {
      clearInterval(timer);
      abort.abort();
    },
  };
}
