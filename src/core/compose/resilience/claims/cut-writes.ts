/** What the claims about writes share under `cut`: whether it met the writes, and what remains unknown without the audit. */
import { isInFlightAt, maxOf, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { Usage } from '../facts/usage.ts';
import { commitsOf, isWriteRequest, mayWrite, servedCalls, survivorOfCut } from '../facts/writes.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { inconclusive, notApplicable, unobservable, type Result } from './claim.ts';
import { affectedCalls } from './exposure.ts';

/** A call belongs to every write if it is at least this frequent, relative to the most frequent one that may write. */
const MIN_POSITION_RATIO = 0.3;
/** If normal operation showed no such call by name, it must occur this often under the fault. */
const MIN_UNUSUAL_CALLS = 3;

/** Null once each call that may write has been cut both before and after it was served. */
export function uncutWrites(facts: CheckFacts): Result | null {
  const { timeline, edge, during, usage } = facts;
  const seen = servedCalls(timeline, edge, during);
  const served = seen.filter(mayWrite);
  const twoSided = twoSidedNames(usage, served);
  const uncut = namesToCut(usage, served).filter((name) => {
    const calls = served.filter((call) => nameOf(call) === name);
    const lostResponse = calls.some((call) => call.isCut && !mayHaveLostRetry(call, seen, facts));
    const lostRequest = calls.some(({ isUnserved }) => isUnserved);
    const isCovered = twoSided.has(name) ? lostResponse && lostRequest : lostResponse || lostRequest;
    return !isCovered;
  });
  return uncut.length === 0
    ? null
    : inconclusive(message('resilience.said.uncut', { names: uncut.slice(0, 3).join(', ') }), { awaits: 'fault' });
}

/** The names of the calls that belong to every write, in normal operation or under the fault. */
function namesToCut(usage: Usage, served: readonly Call[]): string[] {
  // A statement that was prepared before the capture has its name on a new connection.
  const usual = [...Map.groupBy(usage.calls.filter(mayWrite), nameOf)].filter(([name]) => name !== '?');
  const most = maxOf(usual.map(([, { length }]) => length));
  const minCount = most > 0 ? MIN_POSITION_RATIO * most : MIN_UNUSUAL_CALLS;
  const frequent = [...usual, ...Map.groupBy(served, nameOf)].filter(
    ([name, { length }]) => name !== '?' && length >= minCount,
  );
  return [...new Set(frequent.map(([name]) => name))];
}

/** A tap cuts only one side of a message without a response, and of a statement in which it sees no write. */
function twoSidedNames({ calls, protocol }: Usage, served: readonly Call[]): Set<string> {
  const all = [...calls, ...served];
  const isSql = protocol === 'postgres' || protocol === 'mysql';
  const commitsWrites = [...commitsOf(all).values()].some((commit) => commit !== null);
  const isSqlWrite = (call: Call): boolean => call.write !== undefined || (commitsWrites && nameOf(call) === 'COMMIT');
  return new Set(all.filter((call) => call.outcome !== 'sent' && (!isSql || isSqlWrite(call))).map(nameOf));
}

/** Whether the call's request failed only after a further cut, which may have stopped the retry that repeats the write. */
function mayHaveLostRetry(call: Call, calls: readonly Call[], { upstream, normal }: CheckFacts): boolean {
  const request = upstream
    .flatMap(({ result, begun }) => (isWriteRequest(result.name) ? begun : []))
    .filter((one) => one.startMs <= call.startMs && isInFlightAt(one, call.startMs))
    .toSorted((a, b) => a.startMs - b.startMs)
    .at(-1);
  if (request === undefined || request.endMs === null || !normal.fails(request)) return false;
  const { endMs } = request;
  return calls.some(
    ({ isCut, isUnserved, startMs }) => (isCut || isUnserved) && startMs > call.startMs && startMs < endMs,
  );
}

/** Without the audit, nothing clears a write. */
export function withoutAudit(facts: CheckFacts): Result {
  const { upstream, usage } = facts;
  if (affectedCalls(facts).length === 0) return notApplicable('no call was cut');
  const survivor = survivorOfCut(facts);
  if (survivor !== undefined)
    return inconclusive(message('resilience.said.cut-unseen', { name: nameOf(survivor) }), { isFinal: true });
  const hasWriters = upstream.some(({ result }) => isWriteRequest(result.name));
  const hasWrites = usage.calls.some((call) =>
    facts.roleOf(call) === 'background' ? call.write !== undefined : hasWriters && mayWrite(call),
  );
  return hasWrites
    ? unobservable(message('resilience.unseen.writes'))
    : notApplicable('the connection carries no write');
}
