/**
 * A write may draw the number of its new row from a counter. Like a database's own sequence, that keeps the step of a failed
 * request. A count of rows must not, and differs in that no new row depends on it. Pure.
 */
import type { Action, Change, Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf } from '../model/differences.ts';
import { placeOf, tableOf } from '../model/places.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { isWrite } from '../model/calls.ts';
import { at, matters, unitsOf } from './steps.ts';

export type Sequence = {
  counter: Change;
  /** The table of the rows that get the numbers, and the columns that hold them. */
  numbered: string;
  columns: string[];
};

function draws({ setting }: NormalOutcome, { store, table }: Change, call: ExperimentCall): boolean {
  if (call.to !== store || !isWrite(call) || call.isUnserved) return false;
  return setting.keyStores.includes(store) ? /^H?INCR/.test(call.command ?? '') : tableOf(call) === table;
}

/** The counters that the request raises and commits before a further step, each with that step's first call. */
function candidatesOf(normal: NormalOutcome): { counter: Change; action: Action }[] {
  const units = unitsOf(normal).filter((unit) => !unit.last.isJob && matters(normal, unit));
  return normal.effect
    .filter(({ op, cells }) => Object.values(cells).some(({ isNext }) => isNext) && op !== 'delete')
    .filter(({ op, cells }) => op === 'insert' || Object.keys(cells).length === 1)
    .flatMap((counter) => {
      const index = units.findIndex(({ calls }) => calls.some((call) => draws(normal, counter, call)));
      const [next] = (index >= 0 && units[index + 1]?.calls) || [];
      const addsRow = normal.effect.some((row) => row.op === 'insert' && placeOf(row) !== placeOf(counter));
      return next && addsRow ? { counter, action: { ...at(normal, 'cut-always', next), isProbe: true as const } } : [];
    });
}

/** Fails a request just after it has raised a counter. The next request then shows whether its row depends on that. */
export const gapProbeOf = (normal: NormalOutcome): Action | undefined => candidatesOf(normal)[0]?.action;

export function sequenceOf(normal: NormalOutcome, probe: Experiment | undefined): Sequence | null {
  const { counter } = (probe?.isInForce && probe.responses[1]?.isAcknowledged && candidatesOf(normal)[0]) || {};
  if (!probe || !counter) return null;
  const left = normal.compared(probe.changes);
  if (differencesOf(normal.effect, left).some(({ type }) => type !== 'value')) return null;
  // Masks are ignored, because a small number often equals a new id.
  const valuesIn = (changes: readonly Change[], row: Change, name: string): string =>
    String(
      changes.flatMap((change) => (placeOf(change) === placeOf(row) ? (change.cells[name]?.to ?? []) : [])).toSorted(),
    );
  const movedIn = (row: Change): string[] =>
    Object.entries(row.cells).flatMap(([name, { isTime, isLabel, isNumbered }]) => {
      const usual = new Set(normal.repeats.map(({ changes }) => valuesIn(changes, row, name)));
      const mayBeNumber = !isTime && (isNumbered ?? !isLabel);
      return mayBeNumber && usual.size === 1 && !usual.has(valuesIn(probe.changes, row, name)) ? name : [];
    });
  const row = normal.effect.find(
    (change) => change.op === 'insert' && placeOf(change) !== placeOf(counter) && movedIn(change).length > 0,
  );
  // A row that the failed request has taken back differs too, but only in ids.
  if (!row || !movedIn(counter).some((name) => counter.cells[name]?.isNext)) return null;
  return { counter, numbered: placeOf(row), columns: movedIn(row).map((name) => columnOf(row, name)) };
}

/**
 * The counter, as `scopeOf` names it, and the columns with its numbers, if the experiment has drawn more numbers than it has stored.
 * Otherwise they are compared, which shows a number that two requests have drawn.
 */
export function gapsIn(normal: NormalOutcome, { calls, changes }: Pick<Experiment, 'calls' | 'changes'>): string[] {
  if (normal.sequence === null) return [];
  const { counter, numbered, columns } = normal.sequence;
  const drawsIn = (made: readonly ExperimentCall[]): number =>
    made.filter((call) => draws(normal, counter, call)).length;
  const rowsIn = (rowChanges: readonly Change[]): number =>
    rowChanges.filter((change) => change.op === 'insert' && placeOf(change) === numbered).length;
  if (drawsIn(calls) / drawsIn(normal.calls) <= rowsIn(changes) / rowsIn(normal.effect)) return [];
  const counterColumns = Object.keys(counter.cells).map((name) => columnOf(counter, name));
  return [...(counter.op === 'insert' ? [placeOf(counter)] : counterColumns), ...columns];
}
