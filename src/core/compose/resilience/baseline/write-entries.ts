/** What a baseline keeps of a sandbox's writes, and how a later run compares with that. Pure. */
import { z } from 'zod';
import { isWeaknessKind } from '../claims/claims.ts';
import {
  hasLostVerdict,
  hasVerdict,
  isExcluded,
  isFinished,
  isStillCause,
  TRIGGERS,
  type Cause,
  type WriteRow,
  type WriteWeakness,
} from '../experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { meetsFewWrites, SETUPS, WRITE_FAULTS, type WriteFault } from '../recording/experiment-events.ts';
import type { ResilienceReport } from '../result/report.ts';
import { groupedByCause } from '../result/write-findings.ts';
import { retestedWrites, weaknessesOf, withRetests, type EarlierWrite } from '../result/write-retest.ts';
import type { WeaknessKind } from '../weakness-kind.ts';

const cause = z.object({
  kind: z.custom<WeaknessKind>((kind) => typeof kind === 'string' && isWeaknessKind(kind)),
  places: z.array(z.string()),
  isShared: z.literal(true).exactOptional(),
  isInJob: z.literal(true).exactOptional(),
  trigger: z.enum(TRIGGERS).exactOptional(),
  /** Only for two different writes. */
  requests: z.array(z.string()).exactOptional(),
  setup: z.enum(SETUPS).exactOptional(),
  read: z.string().exactOptional(),
  statement: z.string().exactOptional(),
  shownBy: z.array(z.string()).exactOptional(),
});
/** By request: the tables that it changes, and the weak spots under each fault that had a verdict. */
export const writeEntries = z.record(
  z.string(),
  z.object({ changes: z.array(z.string()), faults: z.partialRecord(z.enum(WRITE_FAULTS), z.array(cause)) }),
);
type WriteEntries = z.infer<typeof writeEntries>;
type Difference = { edge: string; fault: WriteFault; said: ResilienceMessage };

const causeOf = ({ requests, ...weakness }: WriteWeakness): z.infer<typeof cause> =>
  cause.parse({ ...weakness, ...(requests.length > 1 && { requests: requests.toSorted() }) });

export function writeEntriesOf(rows: readonly WriteRow[]): WriteEntries {
  const entryOf = ({ changes, cells }: WriteRow) => ({
    changes: changes.toSorted(),
    faults: Object.fromEntries(
      cells.filter(hasVerdict).map(({ fault, weaknesses }) => [fault, weaknesses.map(causeOf)]),
    ),
  });
  const judged = rows
    .filter(({ cells }) => cells.some(hasVerdict))
    .toSorted((a, b) => (a.request < b.request ? -1 : 1));
  return Object.fromEntries(judged.map((row) => [row.request, entryOf(row)]));
}

type Race = Cause & Pick<WriteWeakness, 'requests'>;

const isSameRace = (a: Race, b: Race): boolean =>
  isStillCause(a, b) && String(a.requests.toSorted()) === String(b.requests.toSorted());

/** A known race of a write covers one with another write only if the two are one finding. */
function newRacesIn(rows: readonly WriteRow[], earlier: readonly EarlierWrite[]): Race[] {
  const isKnown = (one: Race): boolean =>
    one.requests.some((request) =>
      weaknessesOf(earlier, request).some((old) => isSameRace(one, { requests: [request], ...old })),
    );
  return groupedByCause(rows).flatMap((group) =>
    group.some(isKnown) ? [] : group.filter(({ kind }) => kind === 'race'),
  );
}

/** A write that used to admit its failure under a fault has got worse if it now reports a success. */
function hidesFailure(one: Cause, before: readonly Cause[]): boolean {
  const same = before.filter((old) => isStillCause(one, old));
  return one.kind !== 'partial-write' && same.length > 0 && same.every(({ kind }) => kind === 'partial-write');
}

/** Gives an entry the label of the only write that shows a word where the entry has a `*`, as it does after an upgrade. */
export function withPresentLabels(entries: WriteEntries, rows: readonly WriteRow[]): WriteEntries {
  const unknown = rows.flatMap(({ request }) => (request in entries ? [] : request));
  const fits = (old: string, label: string): boolean => {
    const [a = [], b = []] = [old, label].map((text) => text.split(/[/ ]/));
    return a.length === b.length && a.every((part, index) => part === '*' || part === b[index]);
  };
  const gone = Object.keys(entries).filter((old) => rows.every(({ request }) => request !== old));
  const labelOf = (old: string): string => {
    const [label, ...others] = gone.includes(old) ? unknown.filter((one) => fits(old, one)) : [];
    return label && others.length === 0 && gone.filter((one) => fits(one, label)).length === 1 ? label : old;
  };
  const relabel = (one: z.infer<typeof cause>) => ({
    ...one,
    ...(one.requests && { requests: one.requests.map(labelOf).toSorted() }),
  });
  return Object.fromEntries(
    Object.entries(entries).map(([old, { changes, faults }]) => [
      labelOf(old),
      {
        changes,
        faults: Object.fromEntries(Object.entries(faults).map(([fault, causes]) => [fault, causes.map(relabel)])),
      },
    ]),
  );
}

export function compareWrites(entries: WriteEntries | undefined, { writes = [], sandbox, end }: ResilienceReport) {
  const earlier: EarlierWrite[] = Object.entries(withPresentLabels(entries ?? {}, writes)).map(
    ([request, { changes, faults }]) => ({
      request,
      changes,
      cells: WRITE_FAULTS.flatMap((fault) => (faults[fault] ? { fault, weaknesses: faults[fault] } : [])),
    }),
  );
  const result = { compared: 0, excluded: 0, unreached: 0, worse: [] as Difference[], added: [] as Difference[] };
  const notCompared: Difference[] = [];
  const newRaces = newRacesIn(writes, earlier);
  for (const { request, cells } of writes) {
    const before = earlier.find((one) => one.request === request)?.cells ?? [];
    const known = before.flatMap(({ weaknesses }) => weaknesses);
    for (const { fault, provisional = [] } of cells)
      if (provisional.some((one) => !known.some((old) => isStillCause(one, old))))
        notCompared.push({ edge: request, fault, said: message('resilience.write.provisional') });
    for (const { fault, weaknesses } of cells.filter(hasVerdict)) {
      const listed = before.find((cell) => cell.fault === fault);
      const isListed = listed !== undefined;
      const isKnown = (one: WriteWeakness): boolean =>
        known.some((old) => isStillCause(one, old)) && !hidesFailure(one, listed?.weaknesses ?? []);
      const fresh = weaknesses.filter((one) => !isKnown(one) || newRaces.some((race) => isSameRace(race, one)));
      const [check, kinds] = [
        { edge: request, fault },
        [...new Set(fresh.map(({ kind }) => kind))].toSorted().join(', '),
      ];
      result.compared += Number(isListed);
      if (kinds !== '') result.worse.push({ ...check, said: message('resilience.worse.weak', { kinds }) });
      else if (!isListed) result.added.push({ ...check, said: message('resilience.baseline.added') });
    }
  }
  for (const { request, changes, cells } of earlier) {
    const row = writes.find((one) => one.request === request);
    // A queue is listed by its store alone.
    const places = (row?.changes ?? []).flatMap((place) => [place, place.split(': ')[0]]);
    const gone = changes.filter((place) => !places.includes(place)).join(', ');
    for (const { fault, weaknesses } of cells) {
      const cell = row?.cells.find((one) => one.fault === fault);
      const check = { edge: request, fault };
      // A narrowed run lacks the other half of a pair.
      const isNarrowed = fault === 'pair' && cell?.state === 'none' && writes.some(isExcluded);
      // Only some writes meet each outage, and a new write can take another one's place.
      const hasMoved = row?.reason === undefined && row && !cell && weaknesses.length === 0 && meetsFewWrites(fault);
      if ((row && isExcluded(row)) || sandbox?.faults.includes(fault) === false || isNarrowed || hasMoved)
        result.excluded += 1;
      else if (end === 'stopped' && row && !row.reason && !(cell && (isFinished(cell) || hasVerdict(cell))))
        result.unreached += 1;
      else if (cell === undefined || hasLostVerdict(cell))
        notCompared.push({
          ...check,
          said: cell?.said[0] ?? row?.reason ?? message(`resilience.write.${row ? 'unfinished' : 'gone'}`),
        });
      else if (gone)
        notCompared.push({ ...check, said: message('resilience.write.unconfirmed.places', { names: gone }) });
    }
  }
  return { ...result, notCompared, ...retestedWrites(withRetests(earlier, writes)) };
}
