/** Which connections the user's writes travel on. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { isBroker, isDatabase } from './calls.ts';
import type { Normal } from './normal.ts';
import { isRare } from './traffic-pattern.ts';
import { operationKey, type Origin, type Usage } from './usage.ts';

/** The indexes of the user's requests that this operation stands for. */
export const ownsOf = (normal: Normal, origin: Origin): number[] => [
  ...new Set(normal.kind(operationKey(origin))?.requests.flatMap(({ own }) => own ?? [])),
];

/** The write requests that use the connection before they get their response. */
const writersOn = (normal: Normal, usage: Usage, writers: readonly number[]): number[] =>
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
