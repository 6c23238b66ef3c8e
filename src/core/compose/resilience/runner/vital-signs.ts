/** What shows that a service works, although its traffic is not as before. A restart could only harm it. Pure. */
import { hasResponse, isBroker, isDatabase } from '../facts/calls.ts';
import { routinesOf, STALL_MS } from '../facts/stalls.ts';
import type { Run } from './run.ts';

const isStoreProtocol = (protocol: string): boolean =>
  isDatabase(protocol) || isBroker(protocol) || protocol === 'redis' || protocol === 'memcached';

const latelySince = ({ timeline, nowMs }: Run, service: string, sinceMs: number) => ({
  startMs: Math.max(sinceMs, timeline.startedMs(service), nowMs - STALL_MS),
  endMs: nowMs,
});

/** Whether it is a store or a broker that has lately responded to a client, if only with an error. */
export function isAnsweringStore(run: Run, service: string, sinceMs: number): boolean {
  const { normal, timeline } = run.assessment;
  const lately = latelySince(run, service, sinceMs);
  const usages = normal?.usages ?? [];
  // TLS hides the protocol, and a store calls no other service.
  const isLeaf = usages.every(({ from }) => from !== service);
  const isStore = usages.some(
    ({ to, protocol }) => to === service && (isStoreProtocol(protocol) || (protocol === 'tls' && isLeaf)),
  );
  return isStore && timeline.inbound(service, lately).some(hasResponse);
}

/** Whether its background work has lately succeeded on each of its connections. A worker with a backlog may work in bursts. */
export function makesProgress(run: Run, service: string, sinceMs: number): boolean {
  const { normal, timeline } = run.assessment;
  if (normal === null) return false;
  const lately = latelySince(run, service, sinceMs);
  const byConnection = [...Map.groupBy(routinesOf({ timeline, normal }, service), ({ usage }) => usage).values()];
  return (
    byConnection.length > 0 &&
    byConnection.every((routines) => routines.some((routine) => routine.successesIn(lately) > 0))
  );
}
