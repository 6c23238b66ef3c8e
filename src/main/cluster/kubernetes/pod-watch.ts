/**
 * The current state of Orrery's pods, kept by a list and a watch. Lists and events both come from here, so they never
 * contradict each other. A watch that ends is replaced at once, and the next list yields the events that it missed.
 */
import type { V1Pod, V1PodList } from '@kubernetes/client-node';
import { toOrreryError } from '#protocol/errors.ts';
import { pause } from '../../shared/engine/concurrency.ts';
import type { EngineEvent } from '../../shared/engine/engine.ts';
import type { LabelKeys } from '../../shared/engine/engine-names.ts';
import { EventHub } from '../../shared/engine/event-queue.ts';
import { parseJsonLine } from '#containers/shared/line-splitter.ts';
import type { ApiClient } from './api-client.ts';
import { selectorOf } from './cluster-objects.ts';
import { eventsBetween, readPod, type Pod } from './pod-state.ts';

/** A watch is renewed this often, because one on a connection that died silently looks like a quiet one. */
const WATCH_MS = 30_000;
const RECONNECT_MS = 200;

export class PodWatch {
  /** Fails when Kubernetes cannot be reached. */
  readonly events = new EventHub<EngineEvent>();
  readonly #api: ApiClient;
  readonly #keys: LabelKeys;
  readonly #onEvent: (event: EngineEvent) => void;
  readonly #pods = new Map<string, Pod>();
  readonly #waiters = new Set<() => void>();
  #connection: Promise<void> | null = null;

  /** `onEvent` is called before any listener or waiter learns of the change. */
  constructor(api: ApiClient, keys: LabelKeys, onEvent: (event: EngineEvent) => void) {
    this.#api = api;
    this.#keys = keys;
    this.#onEvent = onEvent;
  }

  /** The pods by name. Connects if necessary, and rejects if that fails. */
  async pods(): Promise<ReadonlyMap<string, Pod>> {
    await (this.#connection ??= this.#connect());
    return this.#pods;
  }

  /** Resolves to whether the pods met the condition within `limitMs`. */
  async until(isMet: (pods: ReadonlyMap<string, Pod>) => boolean, limitMs: number): Promise<boolean> {
    const endMs = performance.now() + limitMs;
    for (;;) {
      await this.pods();
      if (isMet(this.#pods)) return true;
      if (performance.now() >= endMs) return false;
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, endMs - performance.now());
      this.#waiters.add(resolve);
      await promise;
      clearTimeout(timer);
      this.#waiters.delete(resolve);
    }
  }

  async #connect(): Promise<void> {
    const labelSelector = selectorOf(this.#keys, {});
    try {
      const { items, metadata } = await this.#api.request<V1PodList>('GET', 'pods', { query: { labelSelector } });
      const listed = new Map(items.map((item) => [item.metadata?.name ?? '', item]));
      for (const name of new Set([...this.#pods.keys(), ...listed.keys()])) this.#update(name, listed.get(name));
      const query = { labelSelector, watch: true, resourceVersion: metadata?.resourceVersion ?? '' };
      const renewal = new AbortController();
      const lines = await this.#api.lines('pods', query, renewal.signal);
      const timer = setTimeout(() => renewal.abort(), WATCH_MS).unref();
      const reconnect = async (): Promise<void> => {
        clearTimeout(timer);
        await pause(RECONNECT_MS, this.#api.closed);
        this.#connection = null;
        // A failure reaches the listeners through `events`.
        await this.pods().catch(() => undefined);
      };
      this.#follow(lines).then(reconnect, reconnect);
    } catch (error) {
      this.#connection = null;
      this.events.fail(toOrreryError(error));
      this.#wake();
      throw error;
    }
  }

  async #follow(lines: AsyncIterable<string>): Promise<void> {
    for await (const line of lines) {
      const { type, object }: { type?: string; object?: V1Pod } = parseJsonLine(line) ?? {};
      // An error, such as an expired resource version, calls for a new list.
      if (type === 'ERROR' || object === undefined) return;
      const name = object.metadata?.name ?? '';
      // The last state of a deleted pod may hold its exit code.
      this.#update(name, object);
      if (type === 'DELETED') this.#update(name, undefined);
    }
  }

  #update(name: string, object: V1Pod | undefined): void {
    const pod = (object && readPod(object, this.#keys)) ?? undefined;
    const events = eventsBetween(this.#pods.get(name), pod, Date.now());
    if (pod === undefined) this.#pods.delete(name);
    else this.#pods.set(name, pod);
    for (const event of events) {
      this.#onEvent(event);
      this.events.publish(event);
    }
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waiters) wake();
  }
}
