/**
 * Invariants of batches. Each check returns a violation message, or null. A batch ends again after each redrive, and
 * `round` counts its endings. End events with a number up to `publishedEvent` are durable and have been published.
 */
import type { MasterState } from '../master/decisions/core.ts';
import type { TaskRow } from '../master/queue/task-row.ts';
import type { BatchIdentity } from './batch-client.ts';
import { masterInvariant } from './master-invariant.ts';

/**
 * Checks that each batch's counters match its tasks, and that its end event is published once and never changes, even
 * across restarts.
 */
export const batchesEndOnce = masterInvariant('a batch ends once', () => {
  /** Maps the number of each published end event to a description of its batch, round and outcome. */
  const published = new Map<number, string>();
  /** Maps each batch and round to the number of its end event. */
  const eventByEnding = new Map<string, number>();
  return {
    step({ state }) {
      const violation = checkCounts(state);
      if (violation !== null) return violation;
      const { events, publishedEvent } = state.queue;
      const present = new Set(events.map(({ number }) => number));
      for (const { number, batch, round, state: endState, done, failed } of events) {
        if (number > publishedEvent) continue;
        const ending = `${batch}, round ${round}`;
        const actual = `${ending}: ${endState}, ${done} done, ${failed} failed`;
        const before = published.get(number) ?? actual;
        if (before !== actual) return `event ${number} changed from (${before}) to (${actual})`;
        const first = eventByEnding.get(ending) ?? number;
        if (first !== number) return `the end of ${ending} was published twice, as events ${first} and ${number}`;
        published.set(number, actual);
        eventByEnding.set(ending, number);
      }
      for (const [number, actual] of published)
        if (!present.has(number)) return `published event ${number} (${actual}) was lost`;
      return null;
    },
  };
});

/** Compares each batch's counters and end state with its tasks and its end events. */
function checkCounts({ queue }: MasterState): string | null {
  const counts = new Map<string, { rows: number; done: number; dead: number }>();
  for (const { batch, state } of queue.rows.values()) {
    if (batch === undefined) continue;
    const count = counts.get(batch) ?? { rows: 0, done: 0, dead: 0 };
    count.rows += 1;
    if (state === 'DONE') count.done += 1;
    if (state === 'DEAD') count.dead += 1;
    counts.set(batch, count);
  }
  const eventCounts = new Map<string, number>();
  for (const { batch } of queue.events) eventCounts.set(batch, (eventCounts.get(batch) ?? 0) + 1);
  for (const { id, total, done, dead, endedAtMs, round } of queue.batches.values()) {
    const actual = counts.get(id) ?? { rows: 0, done: 0, dead: 0 };
    if (done + dead > total) return `batch ${id} counts ${done} done and ${dead} dead, but only ${total} tasks`;
    if (total !== actual.rows) return `batch ${id} counts ${total} tasks, but has ${actual.rows}`;
    if (done !== actual.done || dead !== actual.dead) {
      return `batch ${id} counts ${done} done and ${dead} dead tasks, but has ${actual.done} and ${actual.dead}`;
    }
    const areAllFinished = actual.done + actual.dead === total;
    const hasEnded = endedAtMs !== null;
    if (areAllFinished && !hasEnded) return `batch ${id} has not ended, but all its tasks have finished`;
    if (hasEnded && !areAllFinished) return `batch ${id} has ended, but has unfinished tasks`;
    const eventCount = eventCounts.get(id) ?? 0;
    if (eventCount !== round) return `batch ${id} ended ${round} times, but has ${eventCount} end events`;
  }
  return null;
}

/**
 * Checks that either all or none of a batch's tasks exist, without duplicates. Once the batch is acknowledged, all of
 * them must exist.
 */
export const batchesAreAtomic = masterInvariant('batches are atomic', () => {
  /** The idempotency key and batch of each submission, by request number. */
  const submitted = new Map<number, { key: string; identity: BatchIdentity }>();
  /** The first batch that was acknowledged under each idempotency key. */
  const acknowledged = new Map<string, { batchId: string; identity: BatchIdentity }>();
  return {
    started: () => submitted.clear(),
    effect(effect) {
      if (effect.kind !== 'respond' || effect.response.kind !== 'batch') return null;
      const submission = submitted.get(effect.request);
      if (submission === undefined) return null;
      const { key, identity } = submission;
      const batchId = effect.response.batch.id;
      const first = acknowledged.get(key) ?? { batchId, identity };
      acknowledged.set(key, first);
      if (first.batchId === batchId && first.identity.name === identity.name) return null;
      return `key ${key} maps to both ${first.identity.name} in ${first.batchId} and ${identity.name} in ${batchId}`;
    },
    step({ event, state }) {
      // Check only after a boot or a batch submission, because no other event changes the set of batch tasks.
      if (event.kind !== 'boot' && event.kind !== 'submit-batch') return null;
      if (event.kind === 'submit-batch' && event.idempotency !== null) {
        const identity = identityOf(event.tasks[0]);
        if (identity !== null) submitted.set(event.request, { key: event.idempotency.key, identity });
      }
      return checkBatchTasks(state, acknowledged);
    },
  };
});

/** Returns the batch's name and size, which the simulated client puts in each task's payload as `order`. */
function identityOf(task: Pick<TaskRow, 'payload'> | undefined): BatchIdentity | null {
  return (task?.payload as { order?: BatchIdentity } | undefined)?.order ?? null;
}

function checkBatchTasks(
  { queue }: MasterState,
  acknowledged: ReadonlyMap<string, { identity: BatchIdentity }>,
): string | null {
  const present = new Map<string, { size: number; count: number }>();
  for (const row of queue.rows.values()) {
    const identity = identityOf(row);
    if (identity === null) continue;
    const tally = present.get(identity.name) ?? { size: identity.size, count: 0 };
    tally.count += 1;
    present.set(identity.name, tally);
  }
  for (const [name, { size, count }] of present) {
    if (count !== size) return `${name} was submitted with ${size} tasks, but has ${count}`;
  }
  for (const { identity } of acknowledged.values()) {
    if (!present.has(identity.name)) return `acknowledged batch ${identity.name} was lost`;
  }
  return null;
}
