/** Describes what a fault did to the requests that use the connection. That is expected behaviour, not a weak spot. */
import { isService } from '../edge.ts';
import type { CallerTiming } from '../facts/caller-timing.ts';
import { elapsedMs, isInFlightAt } from '../facts/calls.ts';
import { DELAY_MS, type CheckFacts } from '../facts/check-facts.ts';
import { describeOperations, isEvaluated, isFailing, namesOf, type OperationResult } from '../facts/operations.ts';
import { hasCalls, isRare } from '../facts/traffic-pattern.ts';
import { message, timed, type ResilienceMessage } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { NETWORK_FAULTS } from './claim.ts';
import { messagesFlow } from './exposure.ts';
import { unservedRequests } from './health-check-lies.ts';

export type Impact = { state: 'fine' | 'slower' | 'broken'; said: ResilienceMessage[] };

const addedMs = ({ beforeMs, duringMs }: OperationResult): number => (duringMs ?? 0) - (beforeMs ?? 0);

export function impactOf(facts: CheckFacts, timing: CallerTiming | null): Impact {
  const { fault, edge, usage } = facts;
  // Requests are expected to fail while a service is down.
  if (!NETWORK_FAULTS.includes(fault)) return { state: 'fine', said: missingMessages(facts) };
  // Under `hung`, the caller's own calls fail by design.
  const results = (fault === 'hung' ? facts.upstream : facts.operations).map(({ result }) => result);
  const unjudged = results.filter((result) => !isEvaluated(result));
  const notes = unjudged.length === 0 ? [] : [message('resilience.said.not-judged', { names: namesOf(unjudged) })];
  if (fault === 'slow') {
    const { state, said } = delayOf(facts, results);
    return { state, said: [...said, ...notes] };
  }
  const affected = fault === 'hung' ? results.filter(({ state }) => state !== 'same') : results;
  const attempts = fault === 'hung' ? Math.round(timing?.attempts ?? 1) : 1;
  // Background calls belong to no request, but can still occupy all of the caller's workers.
  const blocksCaller = fault === 'hung' && facts.upstream.length === 0 && unservedRequests(facts).length > 0;
  const messagesStop = !hasCalls(usage.traffic) && !messagesFlow(facts);
  const isBroken = affected.some(isFailing) || blocksCaller || messagesStop || facts.exits.length > 0;
  return {
    // A slower fallback during an outage has still coped with it.
    state: isBroken
      ? 'broken'
      : fault === 'hung' && affected.some(({ state }) => state === 'slower')
        ? 'slower'
        : 'fine',
    said: [
      ...(hasCalls(usage.traffic) ? [] : [message(`resilience.said.messages-${messagesStop ? 'stop' : 'continue'}`)]),
      ...(attempts > 1 ? [message('resilience.said.attempts', { count: attempts })] : []),
      ...describeOperations(affected),
      ...(blocksCaller ? [message('resilience.said.stalls', { names: edge.from })] : []),
      ...missingMessages(facts),
      ...notes,
    ],
  };
}

function delayOf(facts: CheckFacts, results: readonly OperationResult[]): Impact {
  if (results.some(({ state }) => state === 'fails' || state === 'fails-partly'))
    return { state: 'broken', said: describeOperations(results) };
  // `slower` needs a relative increase, so it would miss the delay in an operation that is already slow.
  const isDelayed = (one: OperationResult): boolean =>
    one.state === 'slower' ||
    one.state === 'stalls' ||
    (one.from !== facts.edge.from && isEvaluated(one) && addedMs(one) >= DELAY_MS / 2);
  const [slowest, ...others] = results.filter(isDelayed).toSorted((a, b) => addedMs(b) - addedMs(a));
  if (slowest === undefined)
    return {
      state: 'fine',
      said: [
        message(hasCalls(facts.usage.traffic) ? 'resilience.said.unnoticed' : 'resilience.said.messages-continue'),
      ],
    };
  const also = others.length === 0 ? [] : [message('resilience.said.slower', { names: namesOf(others) })];
  return { state: 'slower', said: [...describeDelay(facts, slowest), ...also] };
}

function describeDelay({ usage, calls: delayed, during }: CheckFacts, operation: OperationResult): ResilienceMessage[] {
  const { name, state, beforeMs, duringMs } = operation;
  if (state === 'stalls') return [timed('resilience.said.added-at-least', addedMs(operation), { name })];
  const factor = ((duringMs ?? 0) / Math.max(1, beforeMs ?? 1)).toFixed(1);
  const delay = timed('resilience.said.added', addedMs(operation), { name, factor });
  // Each sequential call adds the delay once, whereas concurrent calls share it.
  const delays = Math.round(addedMs(operation) / DELAY_MS);
  const calls = Math.min(delays, Math.round(operation.calls));
  const meanMs = (some: readonly Call[]): number =>
    some.reduce((sum, call) => sum + elapsedMs(call, during.endMs), 0) / Math.max(1, some.length);
  // A query that is first prepared and then executed takes two round trips.
  const perCall =
    (meanMs(delayed.filter((call) => !isInFlightAt(call, during.endMs))) - meanMs(usage.calls)) / DELAY_MS;
  const roundTrips = Math.min(delays, Math.round(operation.calls * perCall));
  if (calls <= 1) return [delay];
  return [
    delay,
    message(roundTrips >= 1.5 * calls ? 'resilience.said.round-trips' : 'resilience.said.in-a-row', {
      calls,
      roundTrips,
    }),
  ];
}

/** How many messages a producer has not made up for. Pushed ones are not compared, because taps count them by packet. */
function missingMessages({
  usage: { traffic },
  timeline,
  edge,
  normal,
  during,
  after,
}: CheckFacts): ResilienceMessage[] {
  if (after === null || isService(edge) || isRare(traffic) || traffic.flows.join() !== 'sent') return [];
  const countIn = (range: typeof during): number =>
    timeline.messages(edge, 'sent', range).reduce((sum, { count }) => sum + count, 0);
  const expected =
    (countIn(normal.range) * (after.endMs - during.startMs)) / (normal.range.endMs - normal.range.startMs);
  const count = Math.round(expected - countIn({ startMs: during.startMs, endMs: after.endMs }));
  // The normal rate is measured over a few seconds, so a small shortfall may be an error of measurement.
  return count >= Math.max(3, expected / 3) ? [message('resilience.said.messages-missing', { count })] : [];
}
