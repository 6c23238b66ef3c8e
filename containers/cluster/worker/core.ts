/**
 * The worker's core: a state machine that tracks the tasks it holds. A task is held, even while disconnected, until
 * the master has settled (acknowledged) its result or ended its lease. A token identifies one lease, so that a late
 * message about an earlier attempt at the same task is ignored.
 *
 *   taken → running → unreported → settled
 *              └──────────┴→ cancelled
 */
import { ChurnMap } from '../algorithms/churn-map.ts';
import type { TaskAssignment, TaskOutcome, TaskResult, LeaseToken } from '../protocol/compute-messages.ts';
import { clippedError, HOLDING_MAX, RESULT_LENGTH_MAX } from '../../shared/protocol/compute-limits.ts';
import { exhaustive, type StepOutput } from '../../shared/protocol/step.ts';

/** `order` is the master's assignment. `result` is null while the task is running. */
type HeldTask = { order: TaskAssignment; startedMs: number; result: TaskResult | null };

const DEADLINE_EXCEEDED: TaskOutcome = { ok: false, error: 'its deadline passed', retry: false };
const NO_CAPACITY: TaskOutcome = { ok: false, error: 'the worker had no room for it', retry: true };

export class WorkerState {
  readonly capacity: number;
  connected = false;
  /**
   * The tasks that the worker holds, by task id: those running, and those whose result the master has not acknowledged.
   */
  heldTasks = new ChurnMap<string, HeldTask>();
  /** Number of held tasks that are still running. */
  running = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
  }
}

export type LeaseRef = { readonly task: string; readonly token: LeaseToken };

export type WorkerEvent =
  | { kind: 'connected' }
  | { kind: 'disconnected' }
  | { kind: 'tasks'; tasks: readonly TaskAssignment[] }
  | { kind: 'finished'; task: string; token: LeaseToken; outcome: TaskOutcome }
  /** The master accepted these results or rejected them as stale. Either way, the worker can forget them. */
  | { kind: 'settled'; leases: readonly LeaseRef[] }
  /** The report of these results got no reply, so the master may or may not have received them. */
  | { kind: 'report-failed'; leases: readonly LeaseRef[] }
  /** The task's deadline (`withinMs`) has passed. */
  | { kind: 'too-late'; task: string; token: LeaseToken }
  | { kind: 'cancel'; tokens: readonly LeaseToken[] }
  /** The master declared this incarnation (the worker's current run) dead, so all its leases are void. */
  | { kind: 'declared-dead' };

export type WorkerEffect =
  | { kind: 'run'; order: TaskAssignment }
  | { kind: 'abort'; token: LeaseToken }
  | { kind: 'report'; results: TaskResult[] }
  | { kind: 'reincarnate' };

export function stepWorker(
  state: WorkerState,
  event: WorkerEvent,
  nowMs: number,
): StepOutput<WorkerState, WorkerEffect> {
  return { state, effects: decide(state, event, nowMs) };
}

/**
 * Returns the tokens of the leases that a heartbeat renews. The list is capped, because a slow disk at the master can
 * leave thousands of results unacknowledged. Running tasks come first, then the newest results. The cap therefore drops
 * only the oldest results, whose leases the master no longer considers live.
 */
export function holding(state: WorkerState): LeaseToken[] {
  const running: LeaseToken[] = [];
  const done: LeaseToken[] = [];
  for (const { order, result } of state.heldTasks.values()) (result === null ? running : done).push(order.token);
  return [...running, ...done.toReversed()].slice(0, HOLDING_MAX);
}

function decide(state: WorkerState, event: WorkerEvent, nowMs: number): WorkerEffect[] {
  switch (event.kind) {
    case 'connected':
      state.connected = true;
      return report(state, unreported(state));
    case 'disconnected':
      state.connected = false;
      return [];
    case 'tasks': {
      const effects: WorkerEffect[] = [];
      for (const assignment of event.tasks) acceptTask(state, assignment, nowMs, effects);
      return effects;
    }
    case 'finished':
      return finish(state, event, event.outcome, nowMs);
    case 'too-late': {
      const isRunning = findHeld(state, event)?.result === null;
      if (!isRunning) return [];
      return [{ kind: 'abort', token: event.token }, ...finish(state, event, DEADLINE_EXCEEDED, nowMs)];
    }
    case 'settled':
      for (const lease of event.leases) release(state, lease);
      return [];
    case 'report-failed': {
      const results = event.leases.map((lease) => findHeld(state, lease)?.result ?? null);
      return report(
        state,
        results.filter((result) => result !== null),
      );
    }
    case 'cancel': {
      const keys = new Set(event.tokens.map(keyOf));
      const cancelled = [...state.heldTasks.values()].filter(({ order }) => keys.has(keyOf(order.token)));
      return cancelled.flatMap(({ order }) => drop(state, order));
    }
    case 'declared-dead':
      state.connected = false;
      return [...[...state.heldTasks.values()].flatMap(({ order }) => drop(state, order)), { kind: 'reincarnate' }];
    default:
      return exhaustive(event);
  }
}

/**
 * Takes on an assigned task, and appends what must happen to `effects`. A task that is past its deadline or exceeds the
 * capacity fails at once. It is still held, so that its failure is reported like any other result.
 */
function acceptTask(state: WorkerState, assignment: TaskAssignment, nowMs: number, effects: WorkerEffect[]): void {
  const older = state.heldTasks.get(assignment.task);
  if (older !== undefined) {
    // A duplicate of an assignment that is already held.
    if (isSameToken(older.order.token, assignment.token)) return;
    // A newer lease on a held task supersedes the older one.
    effects.push(...drop(state, older.order));
  }
  const isFull = state.running >= state.capacity;
  state.heldTasks.set(assignment.task, { order: assignment, startedMs: nowMs, result: null });
  state.running++;
  const isTooLate = assignment.withinMs !== undefined && assignment.withinMs <= 0;
  if (isTooLate) effects.push(...finish(state, assignment, DEADLINE_EXCEEDED, nowMs));
  else if (isFull) effects.push(...finish(state, assignment, NO_CAPACITY, nowMs));
  else effects.push({ kind: 'run', order: assignment });
}

function finish(state: WorkerState, lease: LeaseRef, rawOutcome: TaskOutcome, nowMs: number): WorkerEffect[] {
  const held = findHeld(state, lease);
  // Ignore the outcome if the task was cancelled in the meantime or already has a result.
  if (held === undefined || held.result !== null) return [];
  const { task, token } = held.order;
  const outcome = withinBounds(rawOutcome);
  const serviceMs = Math.round(Math.max(0, nowMs - held.startedMs) * 1_000) / 1_000;
  const result: TaskResult = { task, token, serviceMs, outcome };
  if (held.order.traceparent !== undefined) result.startedAtMs = held.startedMs;
  held.result = result;
  state.running--;
  return report(state, [result]);
}

/**
 * Truncates long errors and turns oversized results into failures. Otherwise the master would reject them, and the
 * worker would resend them forever.
 */
function withinBounds(outcome: TaskOutcome): TaskOutcome {
  if (!outcome.ok) return { ...outcome, error: clippedError(outcome.error) };
  const { result } = outcome;
  if (typeof result !== 'string' || result.length <= RESULT_LENGTH_MAX) return outcome;
  return { ok: false, error: `the result is longer than ${RESULT_LENGTH_MAX} characters`, retry: false };
}

/** Forgets a task, and aborts it if it is still running. */
function drop(state: WorkerState, lease: LeaseRef): WorkerEffect[] {
  const held = release(state, lease);
  const wasRunning = held?.result === null;
  return wasRunning ? [{ kind: 'abort', token: lease.token }] : [];
}

/** Removes a task from the held tasks, whether it is running or finished, and returns it. */
function release(state: WorkerState, lease: LeaseRef): HeldTask | undefined {
  const held = findHeld(state, lease);
  if (held === undefined) return undefined;
  state.heldTasks.delete(lease.task);
  if (held.result === null) state.running--;
  return held;
}

/** Returns the held task with this id and token. */
function findHeld(state: WorkerState, { task, token }: LeaseRef): HeldTask | undefined {
  const held = state.heldTasks.get(task);
  return held !== undefined && isSameToken(held.order.token, token) ? held : undefined;
}

function unreported(state: WorkerState): TaskResult[] {
  return [...state.heldTasks.values()].flatMap(({ result }) => (result === null ? [] : [result]));
}

function report(state: WorkerState, results: TaskResult[]): WorkerEffect[] {
  return state.connected && results.length > 0 ? [{ kind: 'report', results }] : [];
}

function isSameToken(a: LeaseToken, b: LeaseToken): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

/** Formats a token as a map key. */
export function keyOf([epoch, n]: LeaseToken): string {
  return `${epoch}.${n}`;
}
