/** Questions about single calls, and about the order of calls. Pure. */
import { hasFailed } from '../../project/requests.ts';
import type { Call } from '../recording/events.ts';
import { indexAt } from '../recording/timeline.ts';

/** A request that began is reported within this time, whether it has ended or not. */
export const REPORTED_WITHIN_MS = 1_500;

/** The command, such as `GET /orders`, or the protocol's name if it has no commands. */
export const nameOf = ({ command, protocol }: Call): string => command ?? protocol;

/** Uses the end time, not the outcome, because a hung request usually gets its response just after the fault. */
export const isInFlightAt = ({ endMs, outcome }: Call, atMs: number): boolean =>
  outcome !== 'sent' && (endMs ?? Infinity) > atMs;

/** How long the call took, counted up to `untilMs` at most. */
export const elapsedMs = ({ startMs, endMs }: Call, untilMs = Infinity): number =>
  Math.max(0, Math.min(endMs ?? untilMs, untilMs) - startMs);

export const hasFailedBy = (call: Call, atMs: number): boolean => hasFailed(call) && !isInFlightAt(call, atMs);
export const hasResponse = ({ outcome }: Call): boolean => outcome === 'answered' || outcome === 'error';
export const isFailedConnect = ({ outcome }: Call): boolean => outcome === 'refused' || outcome === 'unanswered';

/** Commands that a client library may send by itself, to connect or to probe a server. `SELECT 1` is named `SELECT`. */
const HOUSEKEEPING =
  /^(?:(?:hello|client|auth|ping|info|role|command|echo|sentinel|ismaster|sasl\w+|apiversions|metadata)\b|select$)/i;
export const isHousekeeping = ({ command }: Call): boolean => command !== null && HOUSEKEEPING.test(command);

/** The name of a statement that was prepared before the capture began. It may be any command, a ping too. */
export const UNKNOWN_COMMAND = '?';

/** A Redis command that waits for data. Its latency says nothing, and a tap reports it only once it has ended. */
export const isBlockingRead = ({ protocol, command }: Call): boolean =>
  protocol === 'redis' && /^(?:B[LRZ]|XREAD)/.test(command ?? '');

/** Protocols whose responses cannot be read, so that an error looks like a success. */
export const isOpaque = (protocol: string): boolean => protocol === 'tls' || protocol === 'tcp';
export const isDatabase = (protocol: string): boolean => ['postgres', 'mysql', 'mongodb'].includes(protocol);
/** A new connection to a database, before its first command. Drivers have a separate timeout for it. */
export const isLogin = ({ command, protocol }: Call): boolean => command === null && isDatabase(protocol);
export const isBroker = (protocol: string): boolean => ['amqp', 'amqp-1.0', 'kafka', 'nats', 'mqtt'].includes(protocol);

export const maxOf = (values: readonly number[], floor = 0): number => values.reduce((a, b) => Math.max(a, b), floor);

/**
 * Returns a function that gives the latest end among the requests that began by a given time. One of them was in flight
 * at that time if the result is later. `requests` is sorted by start; one in flight at `nowMs` never ends.
 */
export function latestEnd(requests: readonly Call[], nowMs: number): (atMs: number) => number {
  let latestMs = -Infinity;
  const endsMs = requests.map(
    (one) => (latestMs = Math.max(latestMs, isInFlightAt(one, nowMs) ? Infinity : (one.endMs ?? 0))),
  );
  return (atMs) => endsMs[indexAt(requests, atMs + 0.001) - 1] ?? -Infinity;
}
