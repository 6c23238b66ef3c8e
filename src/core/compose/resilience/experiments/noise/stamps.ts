/** Some values vary, while it is a part of the outcome that they are there: a `deleted_at`, a provider's id, a new password. Pure. */
import type { RowChange } from '#protocol/store-changes.ts';
import type { EventOf } from '../../recording/events.ts';
import type { Change, ChangedCell, ExperimentCall } from '../../recording/experiment-events.ts';
import { columnOf, STAMP } from '../model/differences.ts';
import { TIME } from '../model/encode.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import { isFuture } from '../model/times.ts';

/** A hash or a token, and no serialized value. A hash may begin with its scheme, as in `{bcrypt}`. */
const SECRET = /^(?:\{[\w@-]+\})?[\w$./+=:,-]{20,200}$/;

/** The columns in which a secret was replaced, or a time was moved into the future. */
export const renewedIn = (changes: readonly RowChange[], nowMs: number): string[] =>
  changes.flatMap((change) =>
    Object.entries(change.before ?? {}).flatMap(([name, from]) => {
      const to = change.after?.[name];
      if (from === null || to === from) return [];
      const isRenewed = isFuture(to, nowMs) || (typeof to === 'string' && SECRET.test(to) && !TIME.test(to));
      return isRenewed ? columnOf(change, name) : [];
    }),
  );

/** What most requests renew, or anything between two of them, belongs to a session. */
export const renewedByFew = (steps: readonly Partial<Record<'renewed' | 'renewedBefore', string[]>>[]): string[] =>
  [...new Set(steps.flatMap(({ renewed = [] }) => renewed))].filter(
    (column) =>
      steps.every(({ renewedBefore }) => !renewedBefore?.includes(column)) &&
      steps.filter(({ renewed }) => renewed?.includes(column)).length <= Math.max(1, steps.length / 2),
  );

export class Stamps {
  /** The empty columns of existing rows that the write fills, each with its empty value. A time of last use is none. */
  readonly #filled = new Map<string, number | undefined>();
  /** The columns that it renews, and those of a new row that a later statement may fill. */
  readonly #given = new Set<string>();

  /** `changes` are those of its plain repeats, in which the `volatile` columns differ. */
  constructor(
    { rewritten = [], renewed = [] }: Pick<EventOf<'sandbox'>, 'rewritten' | 'renewed'>,
    [first, second]: readonly [Change[], Change[]],
    volatile: ReadonlySet<string>,
    calls: readonly ExperimentCall[],
  ) {
    const updated = new Set(
      calls.filter(({ command }) => /^(?:update|findAndModify) /i.test(command ?? '')).map(placeUsedBy),
    );
    const cellsIn = (changes: Change[]) =>
      Map.groupBy(
        changes.flatMap((row) => Object.entries(row.cells).map(([name, cell]) => ({ row, name, ...cell }))),
        ({ row, name }) => columnOf(row, name),
      );
    const earlier = cellsIn(first);
    for (const [column, cells] of cellsIn(second)) {
      if (!volatile.has(column)) continue;
      const [filled, both] = [cells.find(({ wasNull }) => wasNull), [...(earlier.get(column) ?? []), ...cells]];
      const isSteady = both.length === 2 * cells.length && both.every(({ isEmpty }) => !isEmpty);
      const isCompleted = both.every(({ row, isTime }) => row.op === 'insert' && !isTime && updated.has(placeOf(row)));
      if (filled && !rewritten.includes(column)) this.#filled.set(column, filled.from);
      else if (isSteady && (isCompleted || renewed.includes(column))) this.#given.add(column);
    }
  }

  has(column: string): boolean {
    return this.#filled.has(column) || this.#given.has(column);
  }

  /** Null if that is no change, as from one time of deletion to another. */
  compared(column: string, cell: ChangedCell): ChangedCell | null {
    const { from, to, isEmpty } = cell;
    if (this.#given.has(column)) return isEmpty ? cell : { ...(from !== undefined && { from }), to, masked: STAMP };
    const empty = this.#filled.get(column);
    if (empty === undefined || to === empty) return cell;
    return (from ?? empty) === empty ? { ...cell, masked: STAMP } : null;
  }
}
