/** Finds the connections that a request reaches, and the few requests that together reach the most. Pure. */
import type { ObservedRequest } from '../../project/requests.ts';
import { REQUEST_LIMITS } from '../../../shared/input/request-spec.ts';

/** Further requests add code paths, but dilute the traffic of each. */
const ENOUGH_REQUESTS = 3;
/** Several pages of this many distinct calls can saturate an application on a busy machine. */
const ENOUGH_COMMANDS = 12;

/** `commands` counts the distinct calls, as a measure of how much of the application the request runs. */
export type Reach = { connections: string[]; commands: number };

/** The calls that began while `request` was being served, and so on downstream. */
function callsDuring(request: ObservedRequest, calls: readonly ObservedRequest[], path: string[]): ObservedRequest[] {
  const { to, askedUs, endedUs, answeredUs } = request;
  const endUs = endedUs ?? answeredUs ?? askedUs;
  return calls
    .filter((call) => call.from === to && call.askedUs >= askedUs && call.askedUs <= endUs && !path.includes(call.to))
    .flatMap((call) => [call, ...callsDuring(call, calls, [...path, to])]);
}

/**
 * What most of the `copies` of a request reached. They must have been sent one at a time. The majority leaves out
 * background calls, and the cache misses of the first copy. `nameOf` is null for a call that leaves the project.
 */
export function reachOf(
  copies: readonly ObservedRequest[],
  observed: readonly ObservedRequest[],
  nameOf: (call: ObservedRequest) => string | null,
): Reach {
  const calls = observed.filter((call) => call.seenBy === 'caller' && nameOf(call) !== null);
  const caused = copies.map((copy) => callsDuring(copy, calls, []));
  const usual = (keyOf: (call: ObservedRequest) => string): string[] => {
    const keys = caused.flatMap((group) => [...new Set(group.map(keyOf))]);
    return [...Map.groupBy(keys, (key) => key)].flatMap(([key, seen]) => (2 * seen.length > copies.length ? key : []));
  };
  return {
    connections: usual((call) => nameOf(call) ?? '').toSorted(),
    commands: usual((call) => `${nameOf(call)} ${call.command}`).length,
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
  // A baseline does not say which GraphQL operations were sent, only how many.
  const addresses = candidates.map(({ label }) => label.replace(/ #\w+$/, ''));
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
