/** The interface that each kind of task implements. */
import type { TaskOutcome } from '../../protocol/compute-messages.ts';
import type { Random } from '../../../shared/protocol/step.ts';

/** What a task kind can use besides its payload. */
export type KindContext = {
  random: Random;
  /** Wall clock. */
  nowMs(): number;
  /** Base URLs of the weather services. */
  weather: { geocoding: string; forecast: string };
  /** Aborted when the lease ends. The outcome no longer matters, so the task should release its resources. */
  signal: AbortSignal;
  sleep(durationMs: number, signal: AbortSignal): Promise<void>;
  /** Keeps one CPU busy in a thread, so that heartbeats continue. */
  burn(durationMs: number, signal: AbortSignal): Promise<void>;
};

/**
 * Runs one task. Its payload has already passed the kind's schema in protocol/tasks.ts. For a failure that would recur,
 * return `retry: false`. A thrown exception causes a retry.
 */
export type RunKind<Payload> = (payload: Payload, context: KindContext) => TaskOutcome | Promise<TaskOutcome>;
