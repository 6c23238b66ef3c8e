/** Compares what simultaneous writes left in a destination with what the same writes leave in turn. Pure. */
import { haveMet, overlapOf } from './overlap.ts';
import type { RaceProof } from './proof.ts';
import type { Round, RoundKind, Series } from './rounds.ts';
import type { Target } from './targets.ts';

/** A pass rests on this many overlapping rounds, if it can get them. So does a loss, which can have other causes. */
const ROUNDS_NEEDED = 2;

export type Race = { effect: RaceProof['effect']; rounds: [Round, ...Round[]]; total: number };

export type Comparison = {
  series: Series;
  target: Target;
  /** How many of two equal writes in turn it holds. */
  inTurn: number;
  races: Race[];
  /** The simultaneous rounds that could have shown a race. */
  witnesses: Round[];
  /** The rounds that would settle it. */
  wanted: RoundKind[];
  doubt: 'rejected' | 'unread' | 'no-overlap' | 'lost-once' | null;
};

const isNumber = ({ destination: { counter } }: Target): boolean => counter !== null && counter.field !== null;

/**
 * Writes that met at one table are out of step at the next if one of them had to wait, and a rejected one never gets
 * there. So only a number, which is read for its own update, needs an overlap of its own.
 */
export function compareAll(series: Series, targets: readonly Target[]): Comparison[] {
  const all = targets.flatMap((target) => compare(series, target) ?? []);
  return all.map((one) => {
    const { target, inTurn, doubt, races } = one;
    if (isNumber(target) || races.length > 0 || (doubt !== null && doubt !== 'no-overlap')) return one;
    const [best] = all
      .filter((other) => other.target.usage === target.usage && other.target.isBackground === target.isBackground)
      .filter((other) => other.doubt === null && other.races.length === 0 && (inTurn >= 2 || other.inTurn < 2))
      .toSorted((a, b) => a.wanted.length - b.wanted.length);
    return best === undefined ? one : { ...one, doubt: null, wanted: best.wanted, witnesses: best.witnesses };
  });
}

/** Whether simultaneous copies of the request were shown to overwrite each other in this place. */
export const losesUpdates = (all: readonly Series[], own: number, key: string): boolean =>
  all.some(
    (series) =>
      series.request.own === own &&
      series.targets.some(
        (target) =>
          target.destination.key === key &&
          compare(series, target)?.races.some(({ effect }) => effect === 'lost-update'),
      ),
  );

/** Null if the write does not reach the destination by itself, because one of its preparing steps does. */
export function compare(series: Series, target: Target): Comparison | null {
  const stored = (round: Round): number => series.storedIn(round, target.destination);
  const isServed = (round: Round): boolean =>
    series.acknowledgedIn(round).length > 0 &&
    !round.writes.some(({ status, isThrottled }) => status === null || isThrottled);
  const [first] = series.of('in-turn');
  const inTurn = first === undefined ? NaN : holdsEveryCopy(series, target) ? 2 : stored(first);
  const nothing = { series, target, inTurn, races: [], witnesses: [], wanted: [] };
  if (first?.writes[0] === undefined || !series.request.isAcknowledged(first.writes[0]) || !isServed(first))
    return { ...nothing, doubt: 'rejected' };
  if (inTurn < 1 && target.destination.counter !== null) return null;
  if (!(inTurn >= 1)) return { ...nothing, doubt: 'unread' };

  const [same, different] = [series.of('same'), series.of('different')];
  const doubled = inTurn < 2 ? same.filter((round) => stored(round) > inTurn && !mayBeGap(series, round, target)) : [];
  const lost = [...same, ...different].filter((round) => isLost(series, round, target));
  const races = [
    ...raceOf('duplicate', doubled, same),
    ...raceOf('lost-update', lost.length < ROUNDS_NEEDED ? [] : lost, series.of(lost[0]?.kind ?? 'different')),
  ];
  const served = [...same, ...different].filter(isServed);
  const read = served.filter((round) => !Number.isNaN(stored(round)));
  const witnesses = read.filter((round) => haveMet(series, round, target));
  if (races.length > 0) return { ...nothing, races, witnesses, doubt: null };
  // A replica that does not know the session would look like one that rejects a duplicate.
  if (different.some(({ writes }) => writes.some(({ status }) => status === 401 || status === 403)))
    return { ...nothing, doubt: 'rejected' };
  if (lost[0] !== undefined) return { ...nothing, witnesses, wanted: [lost[0].kind], doubt: 'lost-once' };

  const deciding = (['same', 'different'] as const).filter((kind) =>
    kind === 'same' ? inTurn < 2 || series.isExclusive : (inTurn >= 2 || isNumber(target)) && !series.isExclusive,
  );
  const countOf = (kind: RoundKind): number => witnesses.filter((round) => round.kind === kind).length;
  const wanted = deciding.flatMap((kind) => Array.from({ length: ROUNDS_NEEDED - countOf(kind) }, () => kind));
  const cause = served.length === 0 ? 'rejected' : read.length === 0 ? 'unread' : 'no-overlap';
  return { ...nothing, witnesses, wanted, doubt: deciding.every((kind) => countOf(kind) > 0) ? null : cause };
}

/** A counter cannot say whose row came late. If it has every copy in the end, it has the second one in turn too. */
const holdsEveryCopy = (series: Series, { destination }: Target): boolean =>
  destination.counter !== null &&
  series.rounds.reduce((sum, round) => sum + series.storedIn(round, destination) - round.writes.length, 0) >= 0;

const raceOf = (effect: Race['effect'], [first, ...others]: readonly Round[], sent: readonly Round[]): Race[] =>
  first === undefined ? [] : [{ effect, rounds: [first, ...others], total: new Set([...sent, ...others]).size }];

/** A number that rises by one may hand out ids, and a write that a constraint rejects has used one up. */
const mayBeGap = (series: Series, round: Round, target: Target): boolean =>
  isNumber(target) && target.destination.amount === 1 && series.acknowledgedIn(round).length < 2;

/** How many of a round's acknowledged writes the destination lacks. Equal writes need to be stored only once. */
export const deficitIn = (series: Series, round: Round, { destination }: Target): number =>
  new Set(series.acknowledgedIn(round).map(({ serial }) => serial)).size - series.storedIn(round, destination);

/** Whether a write is missing although a later one has arrived, and has not corrected that. */
function isLost(series: Series, round: Round, target: Target): boolean {
  const later = series.of('single').find(({ atMs }) => atMs > round.atMs);
  const hasArrived = later !== undefined && series.storedIn(later, target.destination) === 1;
  if (!hasArrived || !(deficitIn(series, round, target) >= 1)) return false;
  if (target.destination.counter === null) return true;
  // Fewer rows, or fewer calls that write, are coalesced work, as of a debounced job.
  if (!isNumber(target) || !overlapOf(series, round, target).haveBothWritten) return false;
  const since = series.rounds.slice(series.rounds.indexOf(round), series.rounds.indexOf(later));
  return since.reduce((sum, one) => sum + deficitIn(series, one, target), 0) >= 1;
}
