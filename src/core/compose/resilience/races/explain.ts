/** The proof of a race, and the advice that follows from its calls. Pure. */
import { isHousekeeping, nameOf } from '../facts/calls.ts';
import { mayWrite } from '../facts/writes.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { markOf } from '../recording/reading.ts';
import type { Comparison, Race } from './compare.ts';
import { overlapOf, type CallPair, type Overlap } from './overlap.ts';
import type { RaceProof, RaceSide } from './proof.ts';
import type { Round } from './rounds.ts';
import { isOnPlace, tableOf } from './targets.ts';

/** A destination that no call names comes last in `position`. `wasChecked`: both looked for rows in it first. */
type Explanation = { race: RaceProof; remedy: ResilienceMessage; position: Overlap['position']; wasChecked: boolean };

/** `SHOW` reads a table's schema, not its rows. */
const isRead = (call: Call): boolean => !mayWrite(call) && !isHousekeeping(call) && !nameOf(call).startsWith('SHOW');

/**
 * The read on which both writes relied. In order of preference: of a marked row that they share and update, such as a cart;
 * of the destination; of another table that they update; of anything.
 */
function readOf({ pairs }: Overlap, { target, series }: Comparison, effect: Race['effect']): CallPair | undefined {
  const updated = new Set(series.calls.filter((call) => /^update /i.test(nameOf(call))).map(tableOf));
  const reads = pairs.filter(([call]) => isRead(call));
  const isOwnState = (call: Call): boolean =>
    updated.has(tableOf(call)) &&
    series.targets.some(
      ({ destination }) =>
        destination.counter === null &&
        isOnPlace(call, destination.place) &&
        series.of('same').every((round) => series.storedIn(round, destination) === 1),
    );
  return (
    reads.findLast(([call]) => effect === 'duplicate' && isOwnState(call)) ??
    reads.findLast(([call]) => isOnPlace(call, target.destination.place)) ??
    reads.findLast(([call]) => updated.has(tableOf(call))) ??
    reads.findLast(([call]) => tableOf(call) !== '') ??
    reads.at(-1)
  );
}

export function explain(comparison: Comparison, { effect, rounds }: Race): Explanation {
  const { series, target, inTurn } = comparison;
  const pairsIn = (round: Round): number => overlapOf(series, round, target).pairs.length;
  const round = rounds.reduce((best, other) => (pairsIn(other) > pairsIn(best) ? other : best));
  const overlap = overlapOf(series, round, target);
  const read = readOf(overlap, comparison, effect);
  const writes = overlap.writes.slice(0, 2);
  // Within a transaction, the connection shows which write follows which read.
  if (read?.[0].callerPort !== writes[0]?.callerPort && read?.[0].callerPort === writes[1]?.callerPort)
    writes.reverse();
  const startMs = Math.min(...round.writes.map((write) => write.startMs));
  const since = (atMs: number | null = null): number => Math.round((atMs ?? startMs) - startMs);
  const stepOf = (call: Call | undefined, isWrite: boolean): RaceSide['calls'] =>
    call ? [{ name: nameOf(call), atMs: since(call.startMs), endMs: since(call.endMs ?? call.startMs), isWrite }] : [];
  const sideOf = (index: 0 | 1): RaceSide => {
    const write = round.writes[index];
    return {
      mark: write && series.request.isMarked ? markOf(series.ledger.setup?.prefix ?? '', write.serial) : null,
      status: write?.status ?? null,
      atMs: since(write?.startMs),
      endMs: since(write?.atMs),
      calls: [...stepOf(read?.[index], false), ...stepOf(writes[index], true)],
    };
  };
  const stored = { inTurn: round.kind === 'same' ? inTurn : 2, atOnce: series.storedIn(round, target.destination) };
  return {
    race: { request: series.name, place: target.destination.key, effect, stored, sides: [sideOf(0), sideOf(1)] },
    remedy: remedyFor(comparison, effect, read?.[0]),
    wasChecked:
      !target.destination.counter?.field &&
      overlap.pairs.some(([call]) => isRead(call) && isOnPlace(call, target.destination.place)),
    position: writes.some((call) => isOnPlace(call, target.destination.place)) ? overlap.position : Number.MAX_VALUE,
  };
}

function remedyFor({ target: { destination } }: Comparison, effect: Race['effect'], read?: Call): ResilienceMessage {
  const { place, counter } = destination;
  if (place.kind === 'request') return message('resilience.remedy.race');
  if (effect === 'lost-update') return lostUpdateRemedy(destination);
  const values = { table: place.name };
  if (place.kind === 'keys' || read?.protocol === 'redis') return message('resilience.remedy.race.key', values);
  if (counter?.field) return message('resilience.remedy.race.conditional', values);
  const checked = read === undefined || isOnPlace(read, place) ? '' : tableOf(read);
  return message(`resilience.remedy.race.${checked === '' ? 'unique' : 'state'}`, { ...values, checked });
}

export const lostUpdateRemedy = ({ place, counter }: Comparison['target']['destination']): ResilienceMessage =>
  counter?.field
    ? message(`resilience.remedy.race.atomic.${place.kind}`, { table: place.name, field: counter.field })
    : message('resilience.remedy.race.lock', { table: place.name });
