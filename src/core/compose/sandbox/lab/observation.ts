/** Waits until an experiment's outcome is final, and reads it. */
import type { RowChange } from '#protocol/store-changes.ts';
import { withoutExpired } from '../../resilience/experiments/noise/handovers.ts';
import { callKey, isWrite } from '../../resilience/experiments/model/calls.ts';
import { asChangesOf, shownChanges, type Read } from '../../resilience/experiments/cases/stale-reads.ts';
import type { Change, Experiment } from '../../resilience/recording/experiment-events.ts';
import { pollsOf } from './background.ts';
import { BUSY_MS, POLL_MS, untilQuiet } from './bench.ts';
import type { Response, Trial } from './trial.ts';
import { orderOf } from './race-order.ts';
import { epochMsOf } from '../../resilience/experiments/model/times.ts';
import { placeOf } from '../../resilience/experiments/model/places.ts';

/** How often the stores are read, and how often once nothing has been written for a while. */
const [READ_MS, IDLE_READ_MS, IDLE_AFTER_MS] = [200, 2_000, 3_000];
/** By then a service has reconnected, or has started. */
const SILENCE_AFTER_MS = 10_000;
/** The pause before a refused retry is sent again. */
const RETRY_MS = 2_000;

/** What the steps of fresh copies have changed, and what the reads responded, if the experiment has any. */
export type Before = { prepared: readonly RowChange[]; reads: readonly Read[] | null };

/** How the reads respond now, compared with before the write. Null if the experiment has none. */
async function shownIn(trial: Trial, { reads }: Before): Promise<Change[] | null> {
  const { bench, plan } = trial;
  if (reads === null) return null;
  if (plan.action?.expiresMs !== undefined) await bench.stores.expire(plan.action.expiresMs);
  await Promise.all([bench.gates.flush(), bench.gates.catchUp()]);
  trial.isObserving = true;
  const after = await bench.writes.read(plan.write);
  await bench.gates.flush();
  await untilQuiet(bench, 0);
  await bench.gates.catchUp();
  trial.isObserving = false;
  return bench.values.encode(shownChanges(reads, after));
}

/** The new entries of key stores that held a future time when they were first read, as a job does that waits for its retry. */
function scheduledIn(
  { bench, dueTimes }: Trial,
  rows: readonly RowChange[],
  respondedMs: number,
): NonNullable<Experiment['scheduled']> {
  return rows.flatMap((row) => {
    const atMs = row.before === null && row.key.includes('member') ? epochMsOf(row.after?.['value']) : null;
    if (atMs !== null && atMs > bench.clock.now()) dueTimes.add(atMs);
    return atMs !== null && dueTimes.has(atMs) ? { place: placeOf(row), dueMs: Math.round(atMs - respondedMs) } : [];
  });
}

/** A file shows no reads, so it is never known to be left alone. */
const silentStoresOf = ({ bench, log }: Trial, respondedMs: number): string[] =>
  bench.stores.stores.flatMap(({ name, system }) =>
    system === 'files' || (log.usedMs.get(name) ?? 0) > respondedMs + SILENCE_AFTER_MS ? [] : name,
  );

type Progress = { responses: Response[]; respondedMs: number; shown: Change[] | null };

async function draftOf(
  trial: Trial,
  { prepared }: Before,
  { responses, respondedMs, shown }: Progress,
): Promise<Experiment> {
  const { bench, plan, log } = trial;
  const { stores, gates, setting, values, writes } = bench;
  const hidden = writes.hiddenStoreOf(plan.write);
  await gates.untilWritten(setting.stores);
  const rows = await stores.changes();
  await gates.catchUp();
  const readBack = shown && hidden !== undefined ? asChangesOf(hidden, shown) : [];
  const statuses = responses.map(({ status }) => status);
  const encoded = values.encode(rows, { prepared, issued: trial.issued, statuses });
  const changes = [...withoutExpired(encoded, log.since(0), pollsOf(bench)), ...readBack];
  const expiring = values.encodeExpiring(rows, bench.clock.now() - trial.startMs);
  for (const { call, issued } of log.seen) Object.assign(call, values.encodeIssued(rows, issued));
  const order = orderOf(trial, changes, ({ call }) => gates.background.has(callKey(call)));
  const waitedMs = bench.clock.now() - respondedMs;
  const scheduled = scheduledIn(trial, rows, respondedMs);
  return {
    ...plan,
    startMs: trial.startMs,
    endMs: bench.clock.now(),
    responses,
    isInForce: trial.isInForce && plan.sent.every((write) => writes.isPrepared(write)),
    calls: log.recordedIn(plan),
    ...(order && { order }),
    changes,
    ...(expiring.length > 0 && { expiring }),
    ...(trial.crashes.hasCrashed && { hasCrashed: true }),
    ...(scheduled.length > 0 && { scheduled }),
    ...(waitedMs > 2 * SILENCE_AFTER_MS && { silent: silentStoresOf(trial, respondedMs) }),
    ...(trial.isStillWaiting && { isStillWaiting: true }),
    ...(trial.isBlocked && { isBlocked: true }),
    ...(shown && { shown }),
    ...(trial.interim && { interim: values.encode(trial.interim, { prepared }) }),
    lateMs: Math.max(0, log.writtenMs - respondedMs),
    waitedMs,
  };
}

async function untilWrite({ bench: { clock, gates }, log }: Trial, maxMs: number): Promise<void> {
  const [count, endMs] = [log.seen.length, clock.now() + maxMs];
  do {
    await clock.sleep(Math.max(POLL_MS, Math.min(endMs - clock.now(), READ_MS)));
    await gates.catchUp();
  } while (clock.now() < endMs && !log.seen.slice(count).some(({ call }) => isWrite(call)));
}

export async function observe(trial: Trial, before: Before, responses: Response[]): Promise<Experiment> {
  const { bench, plan, timing, log } = trial;
  const respondedMs = bench.clock.now();
  // When the wait was first found to be over. A late job's last write ends it, and may have been missed by that very read.
  let dueMs = Infinity;
  let hasFlushed = false;
  let beforeWorkers: Experiment['beforeWorkers'];
  for (;;) {
    await untilQuiet(bench, 0, trial.quietMsAfter(plan.sent));
    await trial.revive();
    const shown = await shownIn(trial, before);
    await bench.gates.catchUp();
    const count = log.seen.length;
    const outcome = await draftOf(trial, before, { responses, respondedMs, shown });
    const draft: Experiment = { ...outcome, ...(beforeWorkers && { beforeWorkers }) };
    const { calls, changes, waitedMs } = draft;
    if (!beforeWorkers && (await timing.runWorkers?.(draft, log.seen))) {
      beforeWorkers = { calls, changes };
      continue;
    }
    // A fault that has not met its call may still meet it in a job.
    const leftMs = Math.max(timing.patienceMs(draft), trial.isInForce ? 0 : 2 * timing.jobsMs) - waitedMs;
    const missed = log.seen.slice(count).filter(({ call }) => !bench.gates.background.has(callKey(call)));
    dueMs = leftMs > 0 ? Infinity : Math.min(dueMs, waitedMs);
    const overdueMs = missed.some(({ call }) => isWrite(call)) ? waitedMs - dueMs : -leftMs;
    if (leftMs <= 0 && (missed.length === 0 || overdueMs >= BUSY_MS)) {
      if (hasFlushed || !(await bench.gates.acknowledgements.flush(bench.clock))) return draft;
      hasFlushed = true;
    }
    const isRefused = plan.action?.isRetried && !responses[1]?.isAcknowledged;
    const isIdle = waitedMs - draft.lateMs > IDLE_AFTER_MS;
    if (isRefused) await bench.clock.sleep(Math.max(POLL_MS, Math.min(leftMs, RETRY_MS)));
    else await untilWrite(trial, Math.min(leftMs, isIdle ? IDLE_READ_MS : READ_MS));
    if (isRefused && leftMs > 0) responses = responses.with(1, await trial.send(plan.write));
  }
}
