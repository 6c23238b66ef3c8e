/** What the preparing steps of one copy leave in the stores. It is no evidence about the last step. Pure. */
import { isMilestone, isStateName, type RowState } from '#protocol/row-state.ts';
import { numberKey, placeKey, type Reading } from '../resilience/recording/reading.ts';

type Marks = Reading['marks'][number];

/** Other fields may differ from row to row. */
const phaseOf = (state: RowState): string =>
  Object.entries(state)
    .flatMap(([field, label]) => (isStateName(field) || isMilestone(label) ? `${field}=${label}` : []))
    .toSorted()
    .join();

/** The numbers that differ between two complete readings. */
export function movedBetween(before: Reading, after: Reading): string[] {
  const values = new Map(before.numbers.map((number) => [numberKey(number), number.value]));
  return after.numbers.filter((number) => number.value !== (values.get(numberKey(number)) ?? 0)).map(numberKey);
}

export class Footprint {
  readonly #places = new Map<string, { rows: number; phases: Set<string> }>();
  readonly #numbers: Set<string>;

  /** `numbers` are those that the steps move. */
  constructor(numbers: readonly string[] = []) {
    this.#numbers = new Set(numbers);
  }

  /** `prepared` are the serial numbers of copies whose last step was not sent before the end of the reading. */
  learn({ marks }: Reading, prepared: ReadonlySet<number>): void {
    for (const place of marks) {
      const copies = Map.groupBy(
        place.serials.filter((serial) => prepared.has(serial)),
        Number,
      );
      if (copies.size === 0) continue;
      const known = this.#places.get(placeKey(place)) ?? { rows: 0, phases: new Set() };
      known.rows = Math.max(known.rows, Math.min(...[...copies.values()].map(({ length }) => length)));
      for (const { state, serials } of place.states ?? [])
        if (serials.some((serial) => prepared.has(serial))) known.phases.add(phaseOf(state));
      this.#places.set(placeKey(place), known);
    }
  }

  /**
   * The reading as if only last steps had been sent. A prepared row counts once its state has changed. `wasSent` has an
   * entry for each copy of this write.
   */
  subtract(reading: Reading, wasSent: ReadonlyMap<number, boolean>): Reading {
    return {
      ...reading,
      marks: reading.marks.map((place) => this.#subtractIn(place, wasSent)),
      numbers: reading.numbers.filter((number) => !this.#numbers.has(numberKey(number))),
    };
  }

  #subtractIn(place: Marks, wasSent: ReadonlyMap<number, boolean>): Marks {
    const { rows = 0, phases } = this.#places.get(placeKey(place)) ?? {};
    const isChanged = (state: RowState): boolean =>
      phases !== undefined && phases.size > 0 && !phases.has(phaseOf(state));
    const changed = Map.groupBy(
      (place.states ?? []).flatMap(({ state, serials }) => (isChanged(state) ? serials : [])),
      Number,
    );
    const remover = (limitOf: (serial: number) => number) => {
      const seen = new Map<number, number>();
      return (serial: number): boolean => {
        const count = (seen.get(serial) ?? 0) + 1;
        seen.set(serial, count);
        return !wasSent.has(serial) || (wasSent.get(serial) === true && count > limitOf(serial));
      };
    };
    const all = Map.groupBy(place.serials, Number);
    const preparedRows = (serial: number): number =>
      Math.min(rows, (all.get(serial)?.length ?? 0) - (changed.get(serial)?.length ?? 0));
    const [keepsUnchanged, keepsChanged] = [remover(preparedRows), remover(() => 0)];
    const states = place.states
      ?.map(({ state, serials }) => ({
        state,
        serials: serials.filter(isChanged(state) ? keepsChanged : keepsUnchanged),
      }))
      .filter(({ serials }) => serials.length > 0);
    return { ...place, serials: place.serials.filter(remover(preparedRows)), ...(states && { states }) };
  }
}
