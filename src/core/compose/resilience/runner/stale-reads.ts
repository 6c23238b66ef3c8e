/** Stops the writes at the start and the end of a fault, because the next one would hide a stale cache or a lost edit. Pure. */
import { requestsOn, viewsOf } from '../claims/wrong-response.ts';
import { isDatabase } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { View } from '../facts/normal-reads.ts';
import type { Write } from '../recording/responses.ts';
import { countOnce } from './count-writes.ts';
import type { Procedure, Run } from './run.ts';

/** Maximum wait for the writes in flight, and for one read beyond its turn. */
const RESPONSE_MS = 3_000;
/** A fault that hits only some calls gets this long to leave a view stale again. */
const PROVOKING_MS = 12_000;
/** Maximum wait for the caller to use the connection again. Until then it may bypass its cache. */
const RECONNECT_MS = 35_000;
/** Replicas with their own caches take turns, so one read is not enough. */
const FRESH_READS = 3;

/** Injects an outage after a read and not after a write, because a cache that a write has just emptied cannot go stale. */
export function* withWarmCaches<Result>(run: Run, facts: CheckFacts, injecting: Procedure<Result>): Procedure<Result> {
  const [{ responses }, views] = [run.timeline, viewsOf(facts)];
  if (views.length === 0 || facts.fault === 'cut' || isDatabase(facts.usage.protocol)) return yield* injecting;
  yield* run.perform({ type: 'send-writes', requests: [] });
  const sinceMs = run.nowMs;
  yield* run.until(
    () => views.every(({ reader }) => responses.readsOf(reader, sinceMs).length > 0),
    RESPONSE_MS + responses.roundMs,
  );
  const result = yield* injecting;
  yield* run.perform({ type: 'send-writes', requests: run.assessment.audit.writers });
  return result;
}

/** Before the healing. Returns the views to watch after it: those whose writes were acknowledged during the fault. */
export function* stopWrites(run: Run, facts: CheckFacts): Procedure<View[]> {
  const [{ responses }, { reads }] = [run.timeline, facts.normal];
  const injectedMs = facts.trial.phases.injected ?? Infinity;
  const views = viewsOf(facts).filter((view) => (reads.lastWrite(view, run.nowMs)?.startMs ?? 0) >= injectedMs);
  if (views.length === 0) return [];
  const drain = run.start({ type: 'send-writes', requests: [] });
  yield* run.until(() => run.outcomes.has(drain), RESPONSE_MS);
  const isStaleSince = (view: View, sinceMs: number): boolean =>
    responses.readsOf(view.reader, sinceMs).some((read) => reads.missedBy(read, view));
  const suspect = views.find((view) => isStaleSince(view, injectedMs));
  const deadlineMs = run.nowMs + PROVOKING_MS;
  if (suspect === undefined) return views;
  while (run.nowMs < deadlineMs) {
    const sinceMs = run.nowMs;
    yield* run.until(() => responses.readsOf(suspect.reader, sinceMs).length > 0, RESPONSE_MS);
    if (isStaleSince(suspect, sinceMs)) break;
    const write = run.start({ type: 'send-burst', request: suspect.writer, count: 1 });
    yield* run.until(() => run.outcomes.has(write), RESPONSE_MS);
  }
  return views;
}

/** After the healing. Gives the views the time that late writes get, and then sends the writes again. */
export function* watchViews(run: Run, views: readonly View[], facts: () => CheckFacts): Procedure {
  if (views.length === 0) return;
  const [{ responses }, { reads }, healedMs] = [run.timeline, facts().normal, run.nowMs];
  const latest = (view: View, sinceMs: number) => responses.readsOf(view.reader, sinceMs).slice(-FRESH_READS);
  const missed = (): Write[] =>
    views.flatMap((view) => latest(view, healedMs).flatMap((one) => reads.missedBy(one, view) ?? []));
  const readsMs = RESPONSE_MS + FRESH_READS * responses.roundMs;
  const awaitReads = (sinceMs: number): Procedure<boolean> =>
    run.until(() => views.every((view) => latest(view, sinceMs).length === FRESH_READS), readsMs);
  if (views.some(({ reader }) => requestsOn(facts()).includes(reader)))
    yield* run.until(() => facts().recovery?.missing.length === 0 || missed().length > 0, RECONNECT_MS);
  yield* awaitReads(run.nowMs);
  const dueMs = healedMs + run.assessment.audit.ledger.arrivalMs + readsMs;
  const wasStale = missed().length > 0;
  if (wasStale && run.assessment.audit.destinations.length > 0) yield* countOnce(run);
  yield* run.until(() => missed().every((write) => isMissing(run, write)), dueMs - run.nowMs);
  yield* run.perform({ type: 'send-writes', requests: run.assessment.audit.writers });
  // The pause must not count against the recovery of the writes.
  yield* run.until(() => facts().recovery?.isSteady === true, Math.min(RECONNECT_MS, run.nowMs - healedMs));
  if (wasStale) yield* awaitReads(run.nowMs);
}

/** A write that a destination lacks is the audit's finding, and the read only shows what is stored. */
function isMissing({ assessment: { audit } }: Run, { own, serial }: Write): boolean {
  const destinations = audit.requests.find((request) => request.own === own)?.destinations ?? [];
  return destinations.some(({ key }) => audit.ledger.holdings.get(key)?.counts.has(serial) === false);
}
