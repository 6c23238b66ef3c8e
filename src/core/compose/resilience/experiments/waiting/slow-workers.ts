/**
 * A worker that polls its table less often than an experiment can wait would fall into some experiments and miss the others.
 * So it is kept stopped, and started only to repair a wrong outcome. Pure.
 */
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import { placeUsedBy } from '../model/places.ts';
import { LATE_MS_MAX } from './late-jobs.ts';
import type { Setting } from '../noise/normal-outcome.ts';
import { POLL_PERIOD_MS, SETTLE_MS } from '../model/times.ts';
import { isDelete, isInsert } from '../model/calls.ts';

/** `queues` are the tables from which it deletes, and so may take its jobs, such as `db: jobs`. */
export type SlowWorker = { service: string; queues: string[] };

type Caller = {
  lastMs: number;
  /** By table, when another service first added a row since `lastMs`. */
  waiting: Map<string, number>;
  /** The tables in which a new row has waited during a long silence, and those whose new row has ended a silence at once. */
  ignored: Set<string>;
  noticed: Set<string>;
  deletesFrom: Set<string>;
  /** The services that it calls and that could push work to it. */
  upstreams: Set<string>;
};

/** Sees every call of the project, in the smoke test and in the experiments. */
export class WorkerWatch {
  readonly #callers = new Map<string, Caller>();
  readonly #callees = new Set<string>();
  /** By table, its first new row. That is what has been waiting for a service when it makes its first call. */
  readonly #inserted = new Map<string, number>();
  #startMs: number | undefined;

  add(call: ExperimentCall, atMs: number): void {
    const [caller, place] = [this.#callerOf(call.from, atMs), placeUsedBy(call)];
    const silentMs = atMs - caller.lastMs;
    for (const [queue, sinceMs] of caller.waiting) {
      if (silentMs > LATE_MS_MAX && atMs - sinceMs > POLL_PERIOD_MS) caller.ignored.add(queue);
      if (silentMs > POLL_PERIOD_MS && atMs - sinceMs < SETTLE_MS) caller.noticed.add(queue);
    }
    if (isInsert(call))
      for (const waiting of [this.#inserted, ...[...this.#callers.values()].map((known) => known.waiting)])
        if (!waiting.has(place)) waiting.set(place, atMs);
    caller.waiting.clear();
    caller.lastMs = atMs;
    if (isDelete(call)) caller.deletesFrom.add(place);
    if (!call.isHttp && call.command !== 'message') caller.upstreams.add(call.to);
    this.#callees.add(call.to);
  }

  #callerOf(service: string, atMs: number): Caller {
    const caller = this.#callers.get(service) ?? {
      lastMs: (this.#startMs ??= atMs),
      waiting: new Map(this.#inserted),
      ignored: new Set(),
      noticed: new Set(),
      deletesFrom: new Set(),
      upstreams: new Set(),
    };
    this.#callers.set(service, caller);
    return caller;
  }

  /** Leaves out a service that may also get work at once: from a caller, a broker, or a database's notification. */
  slowWorkers({ stores, keyStores }: Pick<Setting, 'stores' | 'keyStores'>): SlowWorker[] {
    return [...this.#callers].flatMap(([service, { ignored, noticed, deletesFrom, upstreams }]) => {
      const queues = [...deletesFrom].filter((place) => ignored.has(place));
      const onlyPolls =
        !this.#callees.has(service) &&
        [...upstreams].every((upstream) => stores.includes(upstream) && !keyStores.includes(upstream)) &&
        ![...deletesFrom].some((place) => noticed.has(place));
      return onlyPolls && queues.length > 0 ? { service, queues } : [];
    });
  }
}
