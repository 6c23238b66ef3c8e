/** What the preparing steps of one copy leave in the stores. It is no evidence about the last step. Pure. */
import { fieldOfSteps, isAuxiliary } from '#protocol/number-fields.ts';
import { isMilestone, isStateName, stateOfField, STATES, type RowState } from '#protocol/row-state.ts';
import { numberKey, placeKey, type Reading } from '../resilience/recording/reading.ts';

type Marks = Reading['marks'][number];
type Numbers = Reading['numbers'];

/**
 * A number at its last reading, with the copies that had been `prepared` and `sent` by then. Steps have moved it by
 * `offset`, and on `disturbances` occasions by an unknown amount.
 */
type Followed = Record<'value' | 'prepared' | 'sent' | 'offset' | 'disturbances', number>;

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
  /** By the copies of one run, and then by number. */
  readonly #followed = new WeakMap<object, Map<string, Followed>>();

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
      numbers: this.#subtractFrom(reading.numbers, wasSent),
    };
  }

  /** What steps move is known only between two readings that no last step lies between. */
  #subtractFrom(numbers: Numbers, wasSent: ReadonlyMap<number, boolean>): Numbers {
    const followed = this.#followed.get(wasSent) ?? new Map<string, Followed>();
    this.#followed.set(wasSent, followed);
    const [prepared, sent] = [wasSent.size, [...wasSent.values()].filter(Boolean).length];
    const result = new Map(numbers.map((number) => [numberKey(number), number]));
    for (const [key, number] of new Map(result)) {
      const { field, value } = number;
      if (!this.#numbers.has(key)) continue;
      // Rows are counted by state only as a whole, which cannot leave out those of the steps.
      if (field === STATES || stateOfField(field) !== null) result.delete(key);
      if (!result.has(key) || isAuxiliary(field)) continue;
      const last = followed.get(key) ?? { value, prepared, sent, offset: 0, disturbances: 0 };
      const [hasSteps, hasWrites] = [prepared > last.prepared, sent > last.sent];
      const offset = last.offset + (hasSteps && !hasWrites ? value - last.value : 0);
      const disturbances = last.disturbances + Number(hasSteps && hasWrites);
      followed.set(key, { value, prepared, sent, offset, disturbances });
      const steps = { ...number, field: fieldOfSteps(field) };
      // The steps of another write may move it too.
      const others = result.get(numberKey(steps))?.value ?? 0;
      result.set(key, { ...number, value: value - offset });
      result.set(numberKey(steps), { ...steps, value: others + disturbances });
    }
    return [...result.values()];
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
