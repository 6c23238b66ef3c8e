/** Chooses the connections that `twice` delays, and the one on which each destination is checked. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { isBalance, type AuditedRequest, type Destination } from '../audit/destinations.ts';
import { writePath, writersOn } from '../audit/write-path.ts';
import { isDatabase, nameOf } from '../facts/calls.ts';
import type { Normal } from '../facts/normal.ts';
import type { Usage } from '../facts/usage.ts';
import { mayWrite } from '../facts/writes.ts';
import type { Call } from '../recording/events.ts';
import type { Place } from '../recording/reading.ts';

/** A destination, and the connection that fills it. `isBackground`: the request does not wait for that. */
export type Target = { destination: Destination; usage: Usage; isBackground: boolean };

const unqualified = (name: string): string => name.replace(/.*\./, '').toLowerCase();

/** The table or collection that a call names; empty if it names none. */
export const tableOf = (call: Call): string => unqualified(nameOf(call).split(' ')[1] ?? '');
export const isOnPlace = (call: Call, { name }: Place): boolean => tableOf(call) === unqualified(name);

const pathOf = (normal: Normal, own: number): Usage[] =>
  [...writePath(normal, [own])].filter(({ from, to }) => from !== OUTSIDE && to !== OUTSIDE && from !== to);

const isToStore = ({ protocol }: Usage): boolean => isDatabase(protocol) || ['redis', 'memcached'].includes(protocol);

export const awaitedBy =
  (normal: Normal, own: number) =>
  (usage: Usage): boolean =>
    writersOn(normal, usage, [own]).length > 0;

export function targetsOf(normal: Normal, { own, destinations }: AuditedRequest): Target[] {
  const path = pathOf(normal, own);
  const isAwaited = awaitedBy(normal, own);
  // A `--read` does not say which service stores the write, so the end of the path stands for it.
  const ends = path.filter(({ to }) => !path.some(({ from }) => from === to));
  return destinations.flatMap((destination) => {
    const { place, lagMs, isQueue, awaitsNext, shards = [place] } = destination;
    // A queue may hold a job twice, and a place that is always one write behind says nothing about a round.
    if (isQueue || awaitsNext || isBalance(destination)) return [];
    const direct = path.filter(({ to }) => shards.some(({ store }) => store === to) && place.kind !== 'request');
    const writeOn = (usage: Usage): Call | undefined =>
      usage.calls.find((call) => mayWrite(call) && isOnPlace(call, place));
    const candidates = (direct.length > 0 ? direct : ends).toSorted(
      (a, b) =>
        Number(isAwaited(b)) - Number(isAwaited(a)) || Number(isDatabase(b.protocol)) - Number(isDatabase(a.protocol)),
    );
    // A worker that made few calls during the observation is not on the path.
    const others = normal.usages.filter(({ from, to }) => to === place.store && from !== OUTSIDE && from !== to);
    const usage =
      [...candidates, ...others].find(writeOn) ?? candidates.find(({ calls }) => calls.some(mayWrite)) ?? candidates[0];
    if (usage === undefined) return [];
    const write = writeOn(usage);
    const isJob = write !== undefined && usage.roles.get(nameOf(write)) === 'background';
    return { destination, usage, isBackground: lagMs > 0 || isJob || !isAwaited(usage) };
  });
}

/** The check that guards a write may be in another store than the write, as a key in Redis is. */
export const delayedFor = (normal: Normal, own: number, targets: readonly Target[]): Usage[] =>
  [...new Set([...pathOf(normal, own), ...targets.map(({ usage }) => usage)])].filter(
    (usage) =>
      (isToStore(usage) && awaitedBy(normal, own)(usage)) ||
      targets.some((target) => target.usage === usage || (target.usage.from === usage.from && isToStore(usage))),
  );
