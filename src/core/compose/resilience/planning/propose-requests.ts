/** Finds the connections that a request reaches, and the few requests that together reach the most. Pure. */
import type { ObservedRequest } from '../../project/requests.ts';
import { REQUEST_LIMITS } from '../../../shared/input/request-spec.ts';

/** Further requests add code paths, but dilute the traffic of each. */
const ENOUGH_REQUESTS = 3;
/** Several pages of this many distinct calls can saturate an application on a busy machine. */
const ENOUGH_COMMANDS = 12;

/** `commands` counts the distinct calls, as a measure of how much of the application the request runs. */
export type Reach = { connections: string[]; commands: number };
/** Names a call's connection; null if it leaves the project. */
type NameOf = (call: ObservedRequest) => string | null;

/** The calls that began while `request` was being served, and so on downstream. */
export function callsDuring(
  request: Pick<ObservedRequest, 'to' | 'askedUs' | 'endedUs' | 'answeredUs'>,
  calls: readonly ObservedRequest[],
  path: string[] = [],
): ObservedRequest[] {
  const { to, askedUs, endedUs, answeredUs } = request;
  const endUs = endedUs ?? answeredUs ?? askedUs;
  return calls
    .filter((call) => call.from === to && call.askedUs >= askedUs && call.askedUs <= endUs && !path.includes(call.to))
    .flatMap((call) => [call, ...callsDuring(call, calls, [...path, to])]);
}

const keyOf = ({ from, to, port, command }: ObservedRequest): string => `${from} ${to} ${port} ${command}`;

/**
 * The calls that most of the `copies` of a request caused. They must have been sent one at a time. The majority leaves out
 * background calls, and the cache misses of the first copy. `nameOf` gives replicas one name.
 */
export function usualCalls(
  copies: readonly ObservedRequest[],
  observed: readonly ObservedRequest[],
  nameOf: NameOf,
): ObservedRequest[] {
  const calls = observed.filter((call) => call.seenBy === 'caller');
  const caused = copies.map((copy) => callsDuring(copy, calls));
  const nameWith = (call: ObservedRequest): string => `${nameOf(call)} ${call.command}`;
  const seen = Map.groupBy(
    caused.flatMap((group) => [...new Set(group.map(nameWith))]),
    String,
  );
  return caused.flat().filter((call) => 2 * (seen.get(nameWith(call))?.length ?? 0) > copies.length);
}

/** The calls of a write's jobs: those of workers that began with its first copy, and came at least once for each. */
export function jobCalls(
  copies: readonly ObservedRequest[],
  observed: readonly ObservedRequest[],
  startUs: number,
): ObservedRequest[] {
  const called = new Set(observed.flatMap(({ from, to }) => (from === to ? [] : to)));
  const ofWorkers = observed.filter(({ seenBy, from }) => seenBy === 'caller' && !called.has(from));
  return [...Map.groupBy(ofWorkers, keyOf).values()]
    .filter(
      (same) => copies.length > 0 && same.length >= copies.length && same.every(({ askedUs }) => askedUs >= startUs),
    )
    .flat();
}

/** Leaves out the kinds of call that also occur while no request is being served. */
export function withoutBackground(
  observed: readonly ObservedRequest[],
  isServing: (atUs: number) => boolean,
): ObservedRequest[] {
  const background = new Set(observed.filter(({ askedUs }) => !isServing(askedUs)).map(keyOf));
  return observed.filter((call) => !background.has(keyOf(call)));
}

export function reachOf(calls: readonly ObservedRequest[], nameOf: NameOf): Reach {
  const inside = calls.filter((call) => nameOf(call) !== null);
  return {
    connections: [...new Set(inside.flatMap((call) => nameOf(call) ?? []))].toSorted(),
    commands: new Set(inside.map((call) => `${nameOf(call)} ${call.command}`)).size,
  };
}

/**
 * Greedy set cover. `preferred` names the requests of a baseline: those that are available are kept, and others are added
 * only for further connections, so that the runs compare.
 */
export function proposeRequests<Candidate extends Reach & { label: string }>(
  candidates: readonly Candidate[],
  preferred: readonly string[] = [],
): Candidate[] {
  const chosen = candidates.filter(({ label }) => preferred.includes(label));
  // A baseline does not say which actions were sent, only how many.
  const addresses = candidates.map(({ label }) => label.replace(/ #\S+$/, ''));
  const inBaseline = preferred.filter((label) => addresses.includes(label)).length;
  const isEnough = (): boolean =>
    inBaseline > 0
      ? chosen.length >= inBaseline
      : chosen.length >= ENOUGH_REQUESTS || chosen.some(({ commands }) => commands >= ENOUGH_COMMANDS);
  const gainOf = ({ connections }: Candidate): number =>
    connections.filter((connection) => !chosen.some((one) => one.connections.includes(connection))).length;
  while (chosen.length < REQUEST_LIMITS.fromHar) {
    const [best] = candidates
      .filter((one) => one.connections.length > 0 && !chosen.includes(one))
      .toSorted((a, b) => gainOf(b) - gainOf(a) || b.commands - a.commands || (a.label < b.label ? -1 : 1));
    if (best === undefined || (gainOf(best) === 0 && isEnough())) break;
    chosen.push(best);
  }
  return chosen.slice(0, REQUEST_LIMITS.fromHar);
}
