/** Recognizes a caller that has moved from its callee to another replica, as a client of Redis Sentinel does. Pure. */
import type { ObservedRequest } from '../compose/requests.ts';
import { OUTSIDE } from '../compose/traffic.ts';
import { isOnEdge, type ServiceEdge } from './evidence.ts';

/**
 * Commands that clients send to connect or to probe a server. A response to one does not show that the client's real
 * requests succeed.
 */
const HANDSHAKE =
  /^(?:(?:hello|client|auth|ping|info|role|command|echo|sentinel|ismaster|sasl\w+|apiversions|metadata)\b|select$)/i;
export const isHandshake = ({ command }: ObservedRequest): boolean => command !== null && HANDSHAKE.test(command);

/**
 * Returns the successful calls in `current` that failed over from the callee to another service. In the `normal`
 * traffic, such a call's command went to the callee and never to that other service. Reads that always went to a
 * replica therefore do not count.
 */
export function callsToReplacement(
  edge: ServiceEdge,
  normal: readonly ObservedRequest[],
  current: readonly ObservedRequest[],
): ObservedRequest[] {
  const candidates = current.filter(
    (call) =>
      call.from === edge.from &&
      call.to !== edge.to &&
      call.to !== OUTSIDE &&
      call.outcome === 'answered' &&
      !isHandshake(call),
  );
  if (candidates.length === 0) return [];
  const kindOf = ({ protocol, command }: ObservedRequest): string => `${protocol} ${command}`;
  const ofCaller = normal.filter(({ from }) => from === edge.from);
  const sentToCallee = new Set(ofCaller.filter((call) => isOnEdge(edge, call)).map(kindOf));
  const normalRoutes = new Set(ofCaller.map((call) => `${call.to} ${kindOf(call)}`));
  return candidates.filter(
    (call) =>
      sentToCallee.has(kindOf(call)) &&
      !normalRoutes.has(`${call.to} ${kindOf(call)}`) &&
      // If the call's command is unknown, require the same port. The port is then the only sign that the other service
      // is of the same kind as the callee.
      (call.command !== null || call.port === edge.port),
  );
}
