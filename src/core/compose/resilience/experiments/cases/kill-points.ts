/** Chooses the calls of a write at which its services are killed. Pure. */
import type { Action, ExperimentCall } from '../../recording/experiment-events.ts';
import { placeOf, placeUsedBy, tableOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { at, isTried, matters, unitsOf, type Unit } from '../noise/steps.ts';
import { createsKey, isUpdate, setsExpiry } from '../model/calls.ts';

/** An outbox, a broker, and the first place of the job itself. */
const RELAYED_PLACES_MAX = 3;

/** A consumer's acknowledgement is no request, so it has no command. Nor has a client's goodbye, which is no write. */
export const isAcknowledgement = ({ isJob, isOneWay, command, role }: ExperimentCall): boolean =>
  isJob === true && isOneWay === true && command === null && role === 'write';

const mayOnlyCache = (call: UsualCall): boolean =>
  setsExpiry(call) || /^(?:DEL|UNLINK|SET|SETEX|INCR)$/.test(call.command ?? '');

/** The request's first call that ends the life of a key which it may have created: an expiry, or the release of a lock. */
function keyEndOf(normal: NormalOutcome): Unit | undefined {
  const units = unitsOf(normal).filter(({ last }) => !last.isJob && normal.setting.keyStores.includes(last.to));
  const releases = ({ command }: UsualCall): boolean => /^(?:H?DEL|UNLINK|SREM|EVAL|EVALSHA)$/.test(command ?? '');
  const created = units.findIndex(({ last }) => createsKey(last));
  return units.find(({ last }, index) => created >= 0 && index > created && (setsExpiry(last) || releases(last)));
}

/** The last of a job's steps that updates a table again. The step before it may keep a second attempt away from the row. */
function resultOfClaim({ effect }: NormalOutcome, units: readonly Unit[]): Unit | undefined {
  const updatesIn = ({ calls }: Unit): string[] =>
    calls
      .filter(isUpdate)
      .map(placeUsedBy)
      .filter((place) => effect.some((row) => placeOf(row) === place));
  const updates = units.filter(({ last }) => isTried(last)).map((unit) => ({ unit, places: updatesIn(unit) }));
  return updates.findLast(({ places }, index) =>
    updates.slice(0, index).some((earlier) => earlier.places.some((place) => places.includes(place))),
  )?.unit;
}

/**
 * A restart takes seconds, so a service is killed only at a few calls: after the request's first step, which may take a lock,
 * after its first one that stays, before it ends a key, before its job's first write, between that job's claim of a row and its result,
 * and before the job is acknowledged. That is the first call to its queue after its work; later ones wait for the next job. A worker may first relay the job from
 * an outbox to a queue, so it is then also killed before it writes to the next places. If it first calls the broker
 * that the request has called, it may acknowledge its job early, so it is also killed before the work that follows.
 */
export function killsOf(normal: NormalOutcome, canKill: (service: string) => boolean): Action[] {
  const mayExpire = ({ last }: Unit): boolean => normal.hasExpiring && normal.setting.keyStores.includes(last.to);
  const units = unitsOf(normal).filter((unit) => matters(normal, unit) || (mayExpire(unit) && !unit.last.isJob));
  const { job = [], request = [] } = Object.groupBy(units, ({ last }) => (last.isJob ? 'job' : 'request'));
  const byService = (steps: Unit[]): Unit[][] => [...Map.groupBy(steps, ({ last }) => last.from).values()];
  const stays = ({ calls }: Unit): boolean =>
    calls.some((call) => normal.effect.some(({ table }) => table === tableOf(call)));
  // An earlier statement on that table may have matched no row.
  const isShown = ({ calls }: Unit): boolean =>
    calls.some(({ command }) =>
      normal.effect.some(({ op, table }) => `${op} ${table}`.toLowerCase() === command?.toLowerCase()),
    );
  const isWork = ({ last }: Unit): boolean => !normal.isQueue(last.to);
  const mayRelay = ({ last: { to, isHttp } }: Unit): boolean =>
    (normal.isQueue(to) || (normal.isUnreadable(to) && !isHttp)) &&
    !request.some(({ last }) => last.to === to && !mayOnlyCache(last));
  const placeIn = ({ calls: [first], last }: Unit): string => `${last.to} ${tableOf(first ?? last)}`;
  const mayAcknowledge = ({ last: { to } }: Unit): boolean =>
    !normal.setting.stores.includes(to) && request.some(({ last }) => last.to === to);
  const firstWorkOf = (serviceUnits: Unit[]): Unit[] => {
    const firsts = [...Map.groupBy(serviceUnits.filter(isWork), placeIn).values()].flatMap((group) =>
      group.slice(0, 1),
    );
    const work = firsts.findIndex((unit) => !mayAcknowledge(unit));
    return firsts.slice(0, serviceUnits.some(mayRelay) ? RELAYED_PLACES_MAX : Math.max(0, work) + 1);
  };
  const chosen = [
    ...[0, ...[stays, isShown].map((is) => Math.max(0, request.findIndex(is)))].flatMap((step) =>
      byService(request.slice(step + 1)).map((serviceUnits) => serviceUnits[0]),
    ),
    keyEndOf(normal),
    ...byService(job).flatMap((serviceUnits) => [
      ...firstWorkOf(serviceUnits),
      resultOfClaim(normal, serviceUnits),
      (serviceUnits.some(isWork) && serviceUnits[serviceUnits.findLastIndex(isWork) + 1]) || serviceUnits.at(-1),
    ]),
  ];
  return [...new Set(chosen)].flatMap((unit) => (unit && canKill(unit.last.from) ? at(normal, 'kill', unit.last) : []));
}

/** A worker may acknowledge early, and send that only when the next job wakes it up. An idle one then seems to acknowledge late. */
export function busyKillsOf(normal: NormalOutcome, canKill: (service: string) => boolean): Action[] {
  const ack = normal.calls.find(isAcknowledgement);
  const work = unitsOf(normal).find(({ last }) => last.isJob && last.from === ack?.from && last.to !== ack.to)?.last;
  const isLate = ack && work && normal.calls.indexOf(work) < normal.calls.indexOf(ack);
  return isLate && canKill(work.from) ? [{ ...at(normal, 'kill', work), isBusy: true }] : [];
}
