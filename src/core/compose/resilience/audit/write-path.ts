/** Which connections the user's writes travel on, and on which of them the audit can see what becomes of a write. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { isBroker, isDatabase, nameOf } from '../facts/calls.ts';
import type { Normal } from '../facts/normal.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import { operationKey, takesJobs, type Origin, type Usage } from '../facts/usage.ts';
import { mayWrite } from '../facts/writes.ts';
import type { Timeline } from '../recording/timeline.ts';
import type { Audit } from './audit.ts';

/** The indexes of the user's requests that this operation stands for. */
export const ownsOf = (normal: Normal, origin: Origin): number[] => [
  ...new Set(normal.kind(operationKey(origin))?.requests.flatMap(({ own }) => own ?? [])),
];

/** The write requests that use the connection before they get their response. */
export const writersOn = (normal: Normal, usage: Usage, writers: readonly number[]): number[] =>
  usage.origins.flatMap((origin) => ownsOf(normal, origin)).filter((own) => writers.includes(own));

/** Work that no request waits for. A connection that carries only messages has no origins. */
const isBackground = ({ origins, traffic }: Usage): boolean =>
  !isRare(traffic) && (origins.length === 0 || origins.some(({ from }) => from !== OUTSIDE));

const mayConsume = (usage: Usage): boolean =>
  isBackground(usage) &&
  (isDatabase(usage.protocol) ||
    isBroker(usage.protocol) ||
    ['redis', 'tls', 'tcp'].includes(usage.protocol) ||
    usage.traffic.flows.includes('pushed'));

/** The connections of the write requests, and the background work that may follow from them. */
export function writePath(normal: Normal, writers: readonly number[]): Set<Usage> {
  const path = new Set(normal.usages.filter((usage) => writersOn(normal, usage, writers).length > 0));
  // The loop also visits what it adds.
  for (const { from, to } of path)
    for (const next of normal.usages) {
      const follows = next.from === to || (next.from === from && from !== OUTSIDE);
      if ((follows && isBackground(next)) || (next.to === to && mayConsume(next))) path.add(next);
    }
  return path;
}

/** The Redis services from which a worker takes jobs. */
export const brokersOn = (path: ReadonlySet<Usage>): Set<string> =>
  new Set(
    [...path].flatMap((usage) => (usage.protocol === 'redis' && mayConsume(usage) && takesJobs(usage) ? usage.to : [])),
  );

/** The services that respond to a `--read`, their databases, and the services that they called for each one in the learning. */
export function servicesRead(timeline: Timeline, normal: Normal, { destinations, reference }: Audit): Set<string> {
  const learning = { startMs: normal.range.endMs, endMs: reference?.endMs ?? 0 };
  const behind = (entry: string): string[] => {
    const reads = timeline
      .inbound(entry, learning)
      .filter(({ from, own, endMs }) => from === OUTSIDE && own === undefined && endMs !== null);
    const servesReads = (usage: Usage): boolean => {
      // Encrypted calls have no names to tell a read from a write.
      const writes = new Set(usage.calls.filter((call) => call.command !== null && mayWrite(call)).map(nameOf));
      const served = reads.filter(({ startMs, endMs }) =>
        timeline.calls(usage, { startMs, endMs: endMs ?? startMs }).some((call) => !writes.has(nameOf(call))),
      );
      return served.length > reads.length / 2;
    };
    const services = new Set([entry]);
    for (const service of services)
      for (const usage of normal.usages)
        if (usage.from === service && (isDatabase(usage.protocol) || servesReads(usage))) services.add(usage.to);
    return [...services];
  };
  return new Set(destinations.flatMap(({ place }) => (place.kind === 'request' ? behind(place.store) : [])));
}

/** A service may serve requests and run jobs, and what it writes for the former says nothing about the latter. */
function hasOwnWrites({ calls, parents, roles }: Usage): boolean {
  const ofRequests = new Set([...parents.values()].flatMap(({ samples }) => samples.flat()));
  return calls.some((call) => mayWrite(call) && !ofRequests.has(call) && roles.get(nameOf(call)) !== 'request');
}

/**
 * Whether a write that is lost or repeated on this connection would show in a destination. It would not if the callee
 * keeps it to itself, as a third party does, or hands it to a worker that stores nothing.
 */
export function isAudited(normal: Normal, audit: Audit, usage: Usage, read: ReadonlySet<string>): boolean {
  const path = [...writePath(normal, audit.writers)];
  const unaudited = audit.requests.flatMap(({ own, destinations }) => (destinations.length === 0 ? own : []));
  const places = audit.destinations.flatMap(({ place, shards }) => shards ?? place);
  if (places.length === 0 || !path.includes(usage) || writersOn(normal, usage, unaudited).length > 0) return false;
  const consumersOf = (service: string): Usage[] => path.filter((one) => one.to === service && mayConsume(one));
  const reached = new Set([usage.to]);
  for (const service of reached) {
    const workers = consumersOf(service).map(({ from }) => from);
    for (const next of path) {
      const isWork = workers.includes(next.from) && isBackground(next) && hasOwnWrites(next);
      if (next.from === service || isWork) reached.add(next.to);
    }
  }
  const handsOver = consumersOf(usage.to).some(takesJobs) && usage.calls.some(mayWrite);
  return (
    [...places.map(({ store }) => store), ...read].some((store) => reached.has(store)) ||
    (audit.ledger.stores.has(usage.to) && !handsOver)
  );
}

/** The connections on which a service delivers its results, as opposed to that on which it waits for work. */
export function outletsAmong(usages: readonly Usage[], { destinations }: Audit): Usage[] {
  const writing = usages.filter(({ calls }) => calls.some(mayWrite));
  const storing = writing.filter(({ to }) => destinations.some(({ place, isQueue }) => place.store === to && !isQueue));
  const calling = writing.filter((usage) => !mayConsume(usage));
  return storing.length + calling.length > 0 ? [...new Set([...storing, ...calling])] : writing;
}
