/**
 * Invariants of tasks, leases and the queue's own counts. Each check returns a violation message, or null. `step` runs
 * after the master has handled an event, `effect` just before an effect runs, and `started` when the master starts.
 * `row.kept` means that a task is in the log.
 */
import type { LeaseToken } from '../protocol/compute-messages.ts';
import type { MasterEffect, MasterState } from '../master/decisions/core.ts';
import { CLIENT } from '../master/decisions/counters.ts';
import { depth, inFlightOf } from '../master/queue/task-queue.ts';
import { isFinal } from '../master/queue/task-row.ts';
import type { TaskRow } from '../master/queue/task-row.ts';
import { keyOf } from '../worker/core.ts';
import type { Invariant } from './scenario.ts';
import { invariantOfProcess, masterInvariant, assignmentsIn } from './master-invariant.ts';
import type { ComputeObservation } from './master-invariant.ts';

/** Serialises a task's outcome for comparison. */
const outcomeOf = ({ state, result, error }: Pick<TaskRow, 'state' | 'result' | 'error'>) =>
  JSON.stringify([state, result, error]);

/** Identifies one run of a task. A redrive starts a new run, which may have a different outcome. */
const runIdOf = ({ id, redrivenAtMs = 0 }: Pick<TaskRow, 'id' | 'redrivenAtMs'>) => `${id} ${redrivenAtMs}`;

const isNewer = (a: LeaseToken, b: LeaseToken) => a[0] > b[0] || (a[0] === b[0] && a[1] > b[1]);

/** Checks that the master sends tasks only to ready workers, and never beyond a worker's capacity. */
export const dispatchOnlyToTheReady: Invariant<ComputeObservation> = {
  name: 'only ready workers get tasks',
  create: () => (observation) => {
    if (observation.role === 'worker' && observation.at === 'step') {
      const running = [...observation.state.heldTasks.values()].filter(({ result }) => result === null).length;
      return running > observation.state.capacity
        ? `${observation.node} runs ${running} tasks, but its capacity is ${observation.state.capacity}`
        : null;
    }
    if (observation.role !== 'master' || observation.at !== 'step') return null;
    for (const effect of observation.effects) {
      if (effect.kind !== 'send' || effect.message.t !== 'tasks') continue;
      const member = [...observation.state.membership.members.values()].find(({ link }) => link === effect.link);
      if (member?.health !== 'ready') return `tasks were sent to ${member?.node}, which is ${member?.health}`;
      const held = inFlightOf(observation.state.queue, member.node);
      if (held > member.capacity) return `${member.node} has ${held} tasks, but its capacity is ${member.capacity}`;
    }
    return null;
  },
};

/** An acknowledged task survives every crash of the master. */
export const acknowledgedSurvives = masterInvariant('acknowledged tasks are durable', () => {
  const acknowledged = new Set<string>();
  return {
    effect(effect) {
      if (effect.kind !== 'respond') return;
      if (effect.response.kind === 'accepted') acknowledged.add(effect.response.task);
      if (effect.response.kind === 'task' && effect.response.row.kept) acknowledged.add(effect.response.row.id);
    },
    step({ event, state }) {
      if (event.kind !== 'boot' && event.kind !== 'tick') return null;
      const lost = [...acknowledged].find((task) => !state.queue.rows.has(task));
      return lost === undefined ? null : `acknowledged task ${lost} was lost`;
    },
  };
});

/** Checks that no lease token is ever given to two workers. */
export const tokensHaveOneHolder: Invariant<ComputeObservation> = {
  name: 'stale tokens have no effect',
  create() {
    const holders = new Map<string, string>();
    return (observation) => {
      if (observation.role !== 'worker' || observation.at !== 'effect' || observation.effect.kind !== 'run')
        return null;
      const key = keyOf(observation.effect.order.token);
      const holder = holders.get(key) ?? observation.node;
      holders.set(key, observation.node);
      return holder === observation.node ? null : `token ${key} is held by both ${holder} and ${observation.node}`;
    };
  },
};

/** Fencing: tokens only increase, even across restarts, and results with stale tokens have no effect. */
export const olderTokensChangeNothing = masterInvariant('stale tokens have no effect', () => {
  let newest: LeaseToken = [0, 0];
  /**
   * State and lease token of each task that was unfinished before the step. Finished tasks are checked by
   * `terminalIsFinal` instead.
   */
  let unfinished = new Map<string, { state: string; token: LeaseToken | null }>();
  return {
    step({ event, effects, state }) {
      const before = newest;
      for (const { task, token } of effects.flatMap(assignmentsIn)) {
        if (!isNewer(token, before)) return `token ${keyOf(token)} of task ${task} is not newer than ${keyOf(before)}`;
        if (isNewer(token, newest)) newest = token;
      }
      const violation = event.kind === 'results' ? changedByStaleResult(state, event, unfinished) : null;
      unfinished = new Map();
      for (const row of state.queue.rows.values())
        if (!isFinal(row)) unfinished.set(row.id, { state: row.state, token: row.lease?.token ?? null });
      return violation;
    },
  };
});

function changedByStaleResult(
  { queue }: MasterState,
  { node, results }: { node: string; results: readonly { task: string; token: LeaseToken }[] },
  before: ReadonlyMap<string, { state: string; token: LeaseToken | null }>,
): string | null {
  for (const { task, token } of results) {
    const previous = before.get(task);
    const row = queue.rows.get(task);
    if (previous === undefined || row === undefined) continue;
    const current = previous.token === null ? 'none' : keyOf(previous.token);
    // Skip the task if the same frame also has a result with the current token. That result is allowed to change the
    // task.
    if (results.some((other) => other.task === task && keyOf(other.token) === current)) continue;
    // A stale result must not change the task's state. READY → LEASED is allowed, because a dispatch may happen in the
    // same step.
    const isUntouched = row.state === previous.state || (previous.state === 'READY' && row.state === 'LEASED');
    if (!isUntouched)
      return `${node}'s stale token ${keyOf(token)} made task ${task} ${row.state}; the current token is ${current}`;
  }
  return null;
}

/**
 * Checks that the outcome of a finished (DONE or DEAD) task never changes while the master runs. Once the outcome has
 * been reported to a client or worker, it must not change across a crash either.
 */
export const terminalIsFinal = masterInvariant('an outcome is final', () => {
  /** Outcomes that this master process has recorded, by `runIdOf`. */
  let outcomes = new Map<string, string>();
  /** Outcomes that a client or worker has received, by `runIdOf`. They are kept across restarts. */
  const reported = new Map<string, { outcome: string; isLogged: boolean }>();
  /**
   * Copies of the tasks for which a worker has just sent results, keyed by the id of the master's pending reply. The
   * outcomes count as reported once the master sends that reply.
   */
  const rowsByReply = new Map<number, (TaskRow | null)[]>();
  return {
    started() {
      outcomes = new Map();
      rowsByReply.clear();
    },
    effect(effect) {
      for (const row of rowsReportedBy(effect, rowsByReply)) {
        if (row === null || !isFinal(row)) continue;
        const before = reported.get(runIdOf(row));
        if (before !== undefined && before.outcome !== outcomeOf(row))
          return `task ${row.id} was reported as ${before.outcome}, and then as ${outcomeOf(row)}`;
        reported.set(runIdOf(row), { outcome: outcomeOf(row), isLogged: row.kept || before?.isLogged === true });
      }
      return null;
    },
    step({ event, state }) {
      if (event.kind === 'results') {
        const rows = event.results.map(({ task }) => state.queue.rows.get(task));
        rowsByReply.set(
          event.reply,
          rows.map((row) => (row === undefined ? null : { ...row })),
        );
      }
      return changedOutcome(state, outcomes, reported);
    },
  };
});

/**
 * Returns the tasks whose state an effect reveals to a client or worker. The effect is either a response to a client,
 * or the acknowledgement of a worker's results.
 */
function rowsReportedBy(
  effect: MasterEffect,
  rowsByReply: ReadonlyMap<number, (TaskRow | null)[]>,
): (TaskRow | null)[] {
  if (effect.kind === 'respond' && effect.response.kind === 'task') return [effect.response.row];
  if (effect.kind !== 'settle') return [];
  const { reply, verdicts } = effect;
  return (rowsByReply.get(reply) ?? []).filter((_, at) => verdicts[at] === 'accepted');
}

/**
 * Checks that each task still has the outcome seen earlier (`outcomes`) and the outcome sent to a client or worker
 * (`reported`). Adds new outcomes to `outcomes`.
 */
function changedOutcome(
  { queue }: MasterState,
  outcomes: Map<string, string>,
  reported: ReadonlyMap<string, { outcome: string; isLogged: boolean }>,
): string | null {
  for (const row of queue.rows.values()) {
    const runId = runIdOf(row);
    const hasEnded = isFinal(row);
    const actual = hasEnded ? outcomeOf(row) : row.state;
    const before = outcomes.get(runId);
    if (before !== undefined && before !== actual) return `task ${row.id} changed from ${before} to ${actual}`;
    const acknowledged = reported.get(runId);
    // Exception: an unlogged task may be unfinished again after its outcome was reported, because a crash may lose it
    // and its client may then resubmit it.
    if (acknowledged !== undefined && acknowledged.outcome !== actual && (hasEnded || acknowledged.isLogged))
      return `task ${row.id} was reported as ${acknowledged.outcome}, but is now ${actual}`;
    if (hasEnded) outcomes.set(runId, actual);
  }
  return null;
}

/**
 * Checks the attempt limit with an independent count, to catch a master that forgets attempts and retries forever. The
 * count is reset when the master restarts, because a crash may lose leases that were not yet durable. Attempts that end
 * because their worker was stopped do not count.
 */
export const attemptsAreBounded = invariantOfProcess('attempts are bounded', () => {
  // Include the creation time in the key, so that a task that was dropped and then resubmitted counts as a new one.
  const taskKeyOf = (row: TaskRow): string => `${runIdOf(row)} ${row.createdAtMs}`;
  const attemptsByTask = new Map<string, number>();
  let previousHolders = new Map<string, string>();
  return ({ event, effects, state }) => {
    const { attemptsMax } = state.settings;
    const { rows } = state.queue;
    // Do not count attempts that were interrupted by a worker's shutdown.
    if (event.kind === 'leave' && state.membership.members.get(event.node)?.health === 'left')
      for (const [task, worker] of previousHolders)
        if (worker === event.node) attemptsByTask.set(task, (attemptsByTask.get(task) ?? 0) - 1);
    previousHolders = new Map(
      [...rows.values()].flatMap((row) => (row.lease ? [[taskKeyOf(row), row.lease.worker]] : [])),
    );
    for (const { task } of effects.flatMap(assignmentsIn)) {
      const row = rows.get(task);
      if (row === undefined) return `task ${task} was dispatched, but is not in the queue`;
      const attempts = (attemptsByTask.get(taskKeyOf(row)) ?? 0) + 1;
      attemptsByTask.set(taskKeyOf(row), attempts);
      if (Math.max(attempts, row.attempts) > attemptsMax)
        return `task ${task} exceeds the limit of ${attemptsMax} attempts (${attempts} counted)`;
    }
    return null;
  };
});

/** Checks that the master never accepts two different task bodies under the same client-chosen id. */
export const oneKeyOneTask = masterInvariant('one key, one task', () => {
  const submitted = new Map<number, { id: string; body: string }>();
  const accepted = new Map<string, string>();
  return {
    started: () => submitted.clear(),
    step({ event }) {
      if (event.kind !== 'submit' || !event.spec.keyed) return;
      submitted.set(event.request, { id: event.spec.id, body: JSON.stringify([event.spec.kind, event.spec.payload]) });
    },
    effect(effect) {
      if (effect.kind !== 'respond') return null;
      const { request, response } = effect;
      const submission = submitted.get(request);
      // Consider only tasks that are on disk. An unlogged synchronous task may be lost in a crash, which frees its id.
      const isDurable = response.kind === 'accepted' || (response.kind === 'task' && response.row.kept);
      if (submission === undefined || !isDurable) return null;
      const first = accepted.get(submission.id) ?? submission.body;
      accepted.set(submission.id, first);
      return first === submission.body ? null : `key ${submission.id} maps to both ${first} and ${submission.body}`;
    },
  };
});

/**
 * Checks that the queue's counters and indexes match its rows, and that every accepted task is finished, waiting or in
 * flight.
 */
export const countsReconcile = invariantOfProcess('counts reconcile', () => ({ state }) => {
  const { queue, counters, booted } = state;
  const count = { READY: 0, LEASED: 0, DONE: 0, DEAD: 0 };
  for (const row of queue.rows.values()) {
    count[row.state] += 1;
    if (queue.workerQueues.has(row.id) && row.state !== 'READY')
      return `task ${row.id} is ${row.state}, but is in a worker's queue`;
  }
  const { waiting, inFlight } = depth(queue);
  if (waiting !== count.READY) return `the queue counts ${waiting} waiting tasks, but ${count.READY} rows are READY`;
  if (inFlight !== count.LEASED) return `the queue counts ${inFlight} in flight, but ${count.LEASED} rows are LEASED`;
  // Skip the remaining checks until the boot completes, because the counters may not include the recovered tasks yet.
  if (!booted) return null;
  const { accepted, done, failed } = counters;
  if (accepted - done - failed !== waiting + inFlight) {
    return `accepted ${accepted}, done ${done}, failed ${failed}, but ${waiting} + ${inFlight} unfinished`;
  }
  for (const [peer, { sent, ok, failed: lost }] of counters.edges) {
    const open = peer === CLIENT ? waiting + inFlight : inFlightOf(queue, peer);
    if (sent - ok - lost !== open) return `${peer}: sent ${sent}, ok ${ok}, failed ${lost}, but ${open} open`;
  }
  return null;
});
