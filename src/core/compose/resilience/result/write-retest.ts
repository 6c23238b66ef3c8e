/** Compares a sandbox's writes with those of an earlier run: which weak spots are fixed. Pure. */
import { serviceSubject } from '../edge.ts';
import {
  hasLostVerdict,
  isExcluded,
  isStillCause,
  withoutNumber,
  type Cause,
  type Conditions,
  type WriteCell,
  type WriteRow,
  type WriteWeakness,
} from '../experiments/model/write-row.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Fix, Unconfirmed } from './fix.ts';
import type { ResilienceReport } from './report.ts';

type Earlier = Cause & Partial<Conditions & Pick<WriteWeakness, 'when' | 'points'>>;
/** What a retest needs to know of an earlier run, or of a baseline. */
export type EarlierWrite = {
  request: string;
  changes: readonly string[];
  cells: { fault: WriteCell['fault']; weaknesses: readonly Earlier[] }[];
};

/** A run that `--write` has narrowed says nothing about a race with one of the other writes. */
const lacksPartner = (rows: readonly WriteRow[], { requests = [] }: Earlier): boolean =>
  rows.some((row) => isExcluded(row) && requests.includes(row.request));

/** Null if the check has had the conditions under which the weak spot showed. */
function missingConditionOf(
  request: string,
  { races = [], uncut = [], unfailed = [] }: WriteCell,
  earlier: Earlier,
): ResilienceMessage | null {
  const { requests = [request], setup, read, statement = '' } = earlier;
  if (unfailed.includes(statement)) return message('resilience.write.unfailed', { names: statement });
  if (read !== undefined && uncut.includes(read)) return message('resilience.write.uncut', { names: read });
  const isSame = (race: Conditions): boolean =>
    String(race.requests.toSorted()) === String(requests.toSorted()) && race.setup === (setup ?? race.setup);
  if ((requests.length === 1 && !setup) || races.some(isSame)) return null;
  return message('resilience.write.unconfirmed.race', { names: requests.join(', ') });
}

/** Null if the cell shows the fix. A fix that drops a table from the outcome looks like a write that always loses it. */
function whyNotFixed(
  { changes, raced = [], transient = [], reads }: WriteRow,
  cell: WriteCell,
  { kind, places, trigger, shownBy }: Earlier,
  earlierChanges: readonly string[],
): ResilienceMessage | null {
  if (hasLostVerdict(cell)) return cell.said[0] ?? null;
  if (reads && shownBy?.every((read) => !reads.includes(read)))
    return message('resilience.write.unconfirmed.places', { names: shownBy.join(', ') });
  // A lock or a cache is no part of the normal outcome, nor need the table of a failed read be.
  const own = ['left-key', 'left-row', 'left-entry', 'fallback'].includes(trigger ?? '') ? [] : places;
  // Without another table of that store, it may be another write to the same route. A wrong success has no store of its own.
  const stores = places.map((place) => `${place.split(': ')[0]}: `);
  const isRelated = (place: string): boolean => places.length === 0 || stores.some((one) => place.startsWith(one));
  const needed = new Set([...own, ...earlierChanges.filter(isRelated)]);
  const gone = [...needed].filter(
    (place) => ![...changes, ...transient, ...(kind === 'race' ? raced : [])].includes(place),
  );
  return gone.length > 0 ? message('resilience.write.unconfirmed.places', { names: gone.join(', ') }) : null;
}

export const weaknessesOf = (writes: readonly EarlierWrite[], request: string): Earlier[] =>
  writes.flatMap((one) => (one.request === request ? one.cells.flatMap(({ weaknesses }) => weaknesses) : []));

/** Rows of one label are numbered in the smoke test's order, so a new step can move a weak spot to another of them. */
const newInNamesakes = (earlier: readonly EarlierWrite[], rows: readonly WriteRow[], row: WriteRow): Earlier[] =>
  rows
    .filter(({ request }) => withoutNumber(request) === withoutNumber(row.request))
    .flatMap(({ request }) =>
      weaknessesOf(rows, request).filter(
        (one) => !weaknessesOf(earlier, request).some((old) => isStillCause(old, one)),
      ),
    );

/** If a step has been dropped, the next one of its label has taken its number. */
function lostNamesakeOf(
  earlier: readonly EarlierWrite[],
  rows: readonly WriteRow[],
  row: WriteRow,
): ResilienceMessage | undefined {
  const lost = earlier.find(
    ({ request }) =>
      withoutNumber(request) === withoutNumber(row.request) && rows.every((one) => one.request !== request),
  );
  return lost && message('resilience.write.unconfirmed.places', { names: lost.request });
}

/** The race of a write with itself and its race with another write can be fixed apart. A baseline names only two different requests. */
function isSameSpot(a: Earlier, b: Earlier): boolean {
  const racersOf = ({ requests = [] }: Earlier): string =>
    requests.length > 1 ? String(requests.map(withoutNumber).toSorted()) : '';
  return isStillCause(a, b) && (a.kind !== 'race' || racersOf(a) === racersOf(b));
}

const pointsOf = ({ points, when }: Earlier): ResilienceMessage[] => points ?? (when ? [when] : []);

/** The faults at which a weak spot that is still there no longer shows. */
function clearedIn({ fault, weaknesses, doubt }: WriteCell, before: EarlierWrite['cells']): ResilienceMessage[] {
  const shown = new Set(weaknesses.flatMap(pointsOf).map((point) => JSON.stringify(point)));
  return before
    .flatMap((cell) => (cell.fault === fault && !doubt ? cell.weaknesses : []))
    .filter((old) => old.kind !== 'race' && weaknesses.some((weakness) => isSameSpot(old, weakness)))
    .flatMap(pointsOf)
    .filter((point) => !shown.has(JSON.stringify(point)));
}

/** Marks the cells with the earlier weak spots that they no longer show, and those that are still there. */
export const withRetests = (earlier: readonly EarlierWrite[], rows: readonly WriteRow[]): WriteRow[] =>
  rows.map((row) => {
    const shown = [...weaknessesOf([row], row.request), ...newInNamesakes(earlier, rows, row)];
    const before = earlier.flatMap(({ request, cells }) => (request === row.request ? cells : []));
    // The last run's row may already be that of the other write.
    const changes = earlier.flatMap((one) => (weaknessesOf([one], row.request).length > 0 ? one.changes : []));
    const cells = row.cells.map((cell) => {
      const known = before.flatMap(({ weaknesses }) => weaknesses);
      const weaknesses = cell.weaknesses.map((one) =>
        known.some((old) => isSameSpot(old, one)) ? { ...one, isKnown: true as const } : one,
      );
      // A new weak spot may be what the fix has made of the old one.
      const hidden = weaknesses.some(({ isKnown }) => !isKnown) ? message('resilience.unconfirmed.hidden') : cell.doubt;
      const retested = before
        .flatMap((one) => (one.fault === cell.fault ? one.weaknesses : []))
        .filter((cause) => !lacksPartner(rows, cause) && !shown.some((one) => isSameSpot(cause, one)))
        .map((cause) => {
          const { kind, places } = cause;
          const reason =
            hidden ??
            lostNamesakeOf(earlier, rows, row) ??
            whyNotFixed(row, cell, cause, changes) ??
            missingConditionOf(row.request, cell, cause);
          return { kind, places, ...(reason && { reason }) };
        });
      const cleared = clearedIn(cell, before);
      return { ...cell, weaknesses, ...(retested.length > 0 && { retested }), ...(cleared.length > 0 && { cleared }) };
    });
    return { ...row, cells };
  });

/** The rows of the last run, and the weak spots of those before it that it did not test. */
export const knownWrites = (report: ResilienceReport | null): WriteRow[] => [
  ...(report?.writes ?? []),
  ...(report?.sandbox?.earlier ?? []),
];

/** The weak spots of `earlier` that `rows` neither show again nor show to be fixed. */
export const stillOpen = (earlier: readonly WriteRow[], rows: readonly WriteRow[]): WriteRow[] =>
  earlier.flatMap((row) => {
    const now = rows.find(({ request }) => request === row.request);
    const cells = row.cells.flatMap((before) => {
      const cell = now?.cells.find(({ fault }) => fault === before.fault);
      const isOpen = cell === undefined || cell.retested?.some(({ reason }) => reason);
      const weaknesses = before.weaknesses.filter((one) => isOpen || lacksPartner(rows, one));
      return weaknesses.length === 0 ? [] : { ...before, weaknesses };
    });
    return cells.length === 0 ? [] : { ...row, cells };
  });

export function retestedWrites(rows: readonly WriteRow[] = []): { fixed: Fix[]; unconfirmed: Unconfirmed[] } {
  const all = rows.flatMap(({ request, cells }) =>
    cells.flatMap(({ fault, said: [now = message('resilience.write.other-stays')], retested = [] }) =>
      [...Map.groupBy(retested, ({ kind }) => kind)].map(([kind, same]) => ({
        check: { edge: serviceSubject(request), fault, was: message(`resilience.kind.${kind}`) },
        reason: same.find(({ reason }) => reason)?.reason,
        now,
      })),
    ),
  );
  return {
    fixed: all.flatMap(({ check, reason, now }) => (reason ? [] : { ...check, now })),
    unconfirmed: all.flatMap(({ check, reason }) => (reason ? { ...check, reason } : [])),
  };
}
