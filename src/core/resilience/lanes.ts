/**
 * Splits a project's connections into *lanes*: groups that cannot affect each other, and so can be tested concurrently.
 * Concurrent testing keeps a run short when a poller calls each of its targets only every 15 or 60 s. Pure.
 */
import type { ServiceEdge } from './evidence.ts';
import type { Origin } from './origins.ts';
import { isRare, type TrafficPattern } from './traffic-pattern.ts';

type Connection = ServiceEdge & { origins: readonly Origin[]; traffic: TrafficPattern };

/**
 * Whether all calls on this connection start in the caller, as a poller's do. False if the caller makes any of them to
 * serve an inbound request.
 */
const isPolled = ({ from, to, origins }: Connection): boolean =>
  origins.length > 0 && origins.every((origin) => origin.from === from && origin.to === to);

function areRelated(a: Connection, b: Connection): boolean {
  if (a.to === b.to || a.to === b.from || a.from === b.to) return true;
  if (a.from !== b.from) return false;
  // If one caller polls both connections, and at least one has rare traffic, assume that they are independent. This is
  // wrong for a single-threaded poller, where a fault on one connection blocks the other too. So if the caller does not
  // recover, the check is later repeated on its own to confirm the result.
  return !(isPolled(a) && isPolled(b) && (isRare(a.traffic) || isRare(b.traffic)));
}

/**
 * Groups the connections into lanes that can be tested concurrently: the connected components of `areRelated`. Each
 * lane keeps the order of `connections`.
 */
export function lanesOf<Edge extends Connection>(connections: readonly Edge[]): Edge[][] {
  const lanes: Set<Edge>[] = [];
  for (const first of connections) {
    if (lanes.some((lane) => lane.has(first))) continue;
    const lane = new Set([first]);
    // Iterating a Set also visits entries added during the loop, so this finds indirectly related connections too.
    for (const member of lane) for (const b of connections) if (areRelated(member, b)) lane.add(b);
    lanes.push(lane);
  }
  return lanes.map((lane) => connections.filter((connection) => lane.has(connection)));
}
