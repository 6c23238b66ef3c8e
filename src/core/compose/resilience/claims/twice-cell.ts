/** Turns the rounds of `twice` into the evidence of a check. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { PinnedDestination } from '../audit/pinned.ts';
import { isOnEdge, type ServiceEdge } from '../edge.ts';
import { maxOf } from '../facts/calls.ts';
import type { OperationResult } from '../facts/operations.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { compareAll, type Comparison } from '../races/compare.ts';
import { explain } from '../races/explain.ts';
import type { Rounds, Series } from '../races/rounds.ts';
import type { Cell, Weakness } from './cell.ts';
import { inconclusive } from './claim.ts';
import { addEvidence } from './verdict.ts';

const PLACES_MAX = 4;

/** The check of `twice` on a connection; null while writes remain to be tested, unless one has shown a weak spot. */
export function twiceCell({ series: all }: Rounds, edge: ServiceEdge): Cell | null {
  const planned = all.filter(({ targets }) => targets.some(({ usage }) => isOnEdge(usage, edge)));
  const results = planned.flatMap((series) => (series.endMs === null ? [] : resultOf(series, edge)));
  const weaknesses = results.flatMap((result) => result.weaknesses);
  if (weaknesses.length === 0 && (results.length < planned.length || planned.length === 0)) return null;
  const doubts = results.flatMap(({ doubt }) => doubt ?? []);
  const unseen = results.flatMap((result) => result.unseen);
  const basis = results.flatMap((result) => result.basis);
  const hasKey = planned.some(({ rounds }) => rounds[0]?.hasKey);
  const tested = (['race', 'repeated-write'] as const).filter((kind) => (kind === 'race' ? basis.length > 0 : hasKey));
  const cell: Cell = {
    fault: 'twice',
    state: 'fine',
    said: [...doubts, ...basis],
    weaknesses: [],
    operations: results.map(({ operation }) => operation),
    patience: null,
    recoveredMs: null,
    storedOnce: results.flatMap(({ storedOnce }) => storedOnce),
    // One write's race can be fixed while another's remains, so this lists only the destinations that passed.
    counted: { destinations: results.flatMap(({ destinations }) => destinations), cleared: tested },
    ...(unseen.length > 0 && { unseen }),
    atMs: maxOf(planned.map(({ endMs }) => endMs ?? 0)),
  };
  const doubt = doubts[0] === undefined ? null : inconclusive(doubts[0]);
  const attempt = { cell, doubt: null, needsRestart: false, isFollowUp: false };
  return addEvidence(attempt, { weaknesses, doubt, held: doubt === null ? tested : [] }).cell;
}

function resultOf(series: Series, edge: ServiceEdge) {
  const all = compareAll(
    series,
    series.targets.filter(({ usage }) => isOnEdge(usage, edge)),
  );
  const weaknesses = [...racesIn(series, all), ...ignoredKey(series, all)];
  // A worker that takes one job at a time is common, and no repeat would change that.
  const serial = all.filter(({ doubt, target }) => doubt === 'no-overlap' && target.isBackground);
  const cleared = all.filter(({ doubt, races }) => doubt === null && races.length === 0);
  const doubtful = all.filter((one) => one.doubt !== null && !serial.includes(one));
  const cause = all.length === 0 ? 'unread' : doubtful[0]?.doubt;
  const values = valuesOf(series, all.length === 0 ? series.targets.map((target) => ({ target })) : doubtful);
  const reason = cause && (series.failure ?? message(`resilience.twice.${cause}`, { ...values, service: edge.from }));
  const unseen = [
    ...(serial.length > 0 ? [message('resilience.unseen.race', valuesOf(series, serial))] : []),
    ...(series.isExclusive ? [message('resilience.unseen.race.exclusive', { request: series.name })] : []),
  ];
  return {
    weaknesses,
    doubt: weaknesses.length === 0 ? reason : null,
    basis: weaknesses.length > 0 || reason ? [] : basisOf(series, cleared),
    unseen: weaknesses.length > 0 ? [] : unseen.map((one) => ({ kind: 'race' as const, reason: one })),
    storedOnce: all.filter((one) => one.inTurn < 2 && !serial.includes(one)).map(onceKey),
    destinations: cleared.map(pinned),
    operation: operationOf(series),
  };
}

const onceKey = ({ series, target }: Comparison): string => `${series.name} → ${target.destination.key}`;
const pinned = ({ series, target: { destination } }: Comparison): PinnedDestination => ({
  request: series.name,
  name: destination.key,
  amount: Number(destination.amount.toFixed(6)),
});
const requestsOf = (series: Series): string[] => [`${operationOf(series).to} ${series.name}`];

function valuesOf({ name }: Series, some: readonly Pick<Comparison, 'target'>[]): { request: string; places: string } {
  const keys = some.map(({ target }) => target.destination.key);
  const more = keys.length > PLACES_MAX ? [`+${keys.length - PLACES_MAX}`] : [];
  return { request: name, places: [...keys.slice(0, PLACES_MAX), ...more].join(', ') };
}

/** One weak spot for each effect. Its cause is at the first destination that is checked, or else written. */
function racesIn(series: Series, all: readonly Comparison[]): Weakness[] {
  const found = all
    .flatMap((one) => one.races.map((shown) => ({ ...one, shown, ...explain(one, shown) })))
    .toSorted((a, b) => Number(b.wasChecked) - Number(a.wasChecked) || a.position - b.position);
  return [...Map.groupBy(found, ({ shown }) => shown.effect)].flatMap(([effect, group]) =>
    group.slice(0, 1).map((first): Weakness => {
      const values = { ...valuesOf(series, group), count: first.shown.rounds.length, total: first.shown.total };
      return {
        kind: 'race',
        said: message(`resilience.weak.race.${effect}`, values),
        label: message(`resilience.kind.race.${effect}`, { request: series.name }),
        remedy: first.remedy,
        race: first.race,
        shownBy: {
          requests: requestsOf(series),
          destinations: [pinned(first)],
          ...(effect === 'duplicate' && { storedOnce: [onceKey(first)] }),
        },
      };
    }),
  );
}

/** A second row in a state of its own, such as `duplicate`, records the attempt. */
function ignoredKey(series: Series, all: readonly Comparison[]): Weakness[] {
  const [round] = series.of('in-turn');
  if (!round?.hasKey || series.acknowledgedIn(round).length < 2) return [];
  const doubled = all.filter(
    ({ inTurn, target }) => inTurn >= 2 && !target.destination.states?.unfinished(round.writes[0]?.serial ?? 0).length,
  );
  if (doubled[0] === undefined) return [];
  // A table of keys has the write once, whether or not anything checks it.
  const once = series.targets.filter(({ destination }) => series.storedIn(round, destination) === 1);
  const said = message(`resilience.weak.repeated-write.key${once.length > 0 ? '.partly' : ''}`, {
    ...valuesOf(series, doubled),
    ...(once.length > 0 && {
      once: valuesOf(
        series,
        once.map((target) => ({ target })),
      ).places,
    }),
  });
  return [
    {
      kind: 'repeated-write',
      said,
      remedy: message('resilience.remedy.repeated-write.key', { table: doubled[0].target.destination.place.name }),
      shownBy: { requests: requestsOf(series), storedOnce: [onceKey(doubled[0])] },
    },
  ];
}

function basisOf(series: Series, cleared: readonly Comparison[]): ResilienceMessage[] {
  const counted = [...Map.groupBy(cleared, ({ inTurn }) => (inTurn < 2 ? 'once' : 'both'))].map(([result, group]) => {
    const count = new Set(group.flatMap(({ witnesses }) => witnesses)).size;
    return message(`resilience.twice.${result}`, { ...valuesOf(series, group), count });
  });
  const inTurn = series.of('in-turn')[0]?.writes[1]?.status ?? 500;
  const atOnce = maxOf(series.of('same').flatMap(({ writes }) => writes.map(({ status }) => status ?? 0)));
  const status = message('resilience.twice.status', { request: series.name, inTurn, atOnce });
  return counted.length > 0 && inTurn < 500 && atOnce >= 500 ? [...counted, status] : counted;
}

/** A retest compares the requests that met the fault. Their latency under the delay says nothing. */
const operationOf = ({ name, ledger, request, calls, rounds }: Series): OperationResult => ({
  name,
  from: OUTSIDE,
  to: ledger.serviceOf(request.own),
  calls: calls.length / Math.max(1, rounds.flatMap(({ writes }) => writes).length),
  state: 'same',
  beforeMs: null,
  duringMs: null,
  failed: 0,
});
