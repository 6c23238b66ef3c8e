/** The calls of one experiment. */
import { isAcknowledgement } from '../../resilience/experiments/cases/kill-points.ts';
import { callKey, isInProcess, isWrite } from '../../resilience/experiments/model/calls.ts';
import type { ExperimentCall, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import type { Bench } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';

/** A loop over rows is quicker than this, and a client that waits for a lock pauses for longer. */
const PAUSE_MS = 20;
const ROUNDS_MIN = 3;

export class CallLog {
  /** In the order in which they were reported. */
  readonly seen: SeenCall[] = [];
  /** When the latest write was made that is not background. */
  writtenMs = 0;
  /** By service, when it was last called, other than to keep a connection alive. */
  readonly usedMs = new Map<string, number>();
  readonly #bench: Bench;

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** `isServing`: one of the experiment's requests is in flight. */
  add(seen: SeenCall, isServing: boolean): void {
    const [{ late, setting }, { call }] = [this.#bench, seen];
    // A poll that falls into a request is no call of that request.
    const isPoll = isWrite(call) && late.polls.has(callKey(call)) && !setting.keyStores.includes(call.to);
    if ((seen.caller === null && !isServing) || isPoll) call.isJob = true;
    // A request's own call to SQLite is seen only after its response.
    if (this.#isProgress(call) && (call.isJob || !isInProcess(call))) this.writtenMs = this.#bench.clock.now();
    if (!['login', 'setup'].includes(call.role) && !/^(?:PING|SELECT)$/.test(call.command ?? ''))
      this.usedMs.set(call.to, this.#bench.clock.now());
    this.seen.push(seen);
  }

  /** In the order in which they were made. `sinceMs` is on the taps' clock. */
  since(sinceMs: number): ExperimentCall[] {
    const later = this.seen.filter(({ atMs }) => atMs > sinceMs);
    return later.toSorted((a, b) => a.atMs - b.atMs).map(({ call }) => call);
  }

  /** The calls that a second write may have made while this one was held. A timer of another service is none. */
  beside(held: SeenCall): ExperimentCall[] {
    return this.since(held.atMs)
      .filter((call) => !this.#bench.gates.background.has(callKey(call)) && call.role !== 'setup')
      .filter(({ isJob, from }) => !isJob || held.call.isJob || from === held.call.from);
  }

  /** The keys of the latest calls, if the same ones have come several times in a row with pauses. `sinceMs` is on the taps' clock. */
  loopSince(sinceMs: number): string[] {
    const rounds: string[][] = [];
    let nextMs = Infinity;
    for (const { call, atMs } of this.seen.toReversed()) {
      if (atMs <= sinceMs || rounds.length > ROUNDS_MIN) break;
      if (this.#bench.gates.background.has(callKey(call))) continue;
      if (nextMs - atMs >= PAUSE_MS) rounds.push([]);
      rounds.at(-1)?.push(callKey(call));
      nextMs = atMs;
    }
    const latest = rounds.slice(0, ROUNDS_MIN).map(String);
    return latest.length === ROUNDS_MIN && new Set(latest).size === 1 ? (rounds[0] ?? []) : [];
  }

  /**
   * The reads of a plain repeat say what precedes a write, those of a second request what has refused it, and those of a retry
   * whether anything looks at a lock. Those around an error tell a retry from a savepoint.
   */
  recordedIn({ action, write, sent }: ExperimentPlan): ExperimentCall[] {
    return this.since(0).filter((call) => {
      if (isWrite(call)) return true;
      if (action === undefined) return sent.length < 2 || sent.every((sentWrite) => sentWrite === write);
      if (action.type === 'error' && !call.isJob) return true;
      if (action.isRead && callKey(call) === callKey(action.point)) return true;
      return action.isRetried && call.role === 'read' && this.#bench.setting.keyStores.includes(call.to);
    });
  }

  /** A slow poll may take the write's job once. After that it would only prolong the wait. */
  #isProgress(call: ExperimentCall): boolean {
    const [{ gates, setting, late }, key] = [this.#bench, callKey(call)];
    if (!isWrite(call) || gates.background.has(key) || setting.keyStores.includes(call.to)) return false;
    // It is awaited by itself, and says nothing about how long a job takes.
    if (isAcknowledgement(call)) return false;
    return !late.polls.has(key) || !this.seen.some((earlier) => callKey(earlier.call) === key);
  }
}
