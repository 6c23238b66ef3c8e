/** Turns the readings of the stores into events, which hold only what has changed. Pure. */
import { STATES, stateOfField } from '#protocol/row-state.ts';
import { numberKey, placeKey, type Place, type Reading } from './reading.ts';
import type { EventOf } from './events.ts';
import { StateRecorder } from './state-recorder.ts';

type Counted = EventOf<'counted'>;

/** What was not read is a whole store, one place, or all places whose names begin alike, such as `shop.*`. */
const covers = (unread: string | null, name: string): boolean =>
  unread === null || unread === name || (/(?:^|\.)\*$/.test(unread) && name.startsWith(unread.slice(0, -1)));

export class CountRecorder {
  readonly #marks = new Map<string, { place: Place; counts: Map<number, number>; recorder: StateRecorder }>();
  readonly #firstValues = new Map<string, number>();
  readonly #searchedStores = new Set<string>();
  /** By table: its number of rows in each state at its first reading, and the states whose number has moved since. */
  readonly #states = new Map<string, { first: Map<string | null, number>; moved: Set<string | null> }>();

  record(reading: Reading, isSearch: boolean, startMs: number, atMs: number): Counted {
    const { stores, unread } = reading;
    const wasRead = ({ store, name, kind }: Place): boolean =>
      (kind === 'request' || stores.includes(store)) &&
      !unread.some((one) => one.store === store && covers(one.name, name));
    const found = new Set(reading.marks.map(placeKey));
    // A search lists only the places that hold a mark, so any other has become empty.
    const emptied = [...this.#marks].flatMap(([key, { place }]) =>
      isSearch && !found.has(key) ? { ...place, serials: [], expires: false } : [],
    );
    const marks = [...reading.marks, ...emptied].filter(wasRead).map((one) => this.#changesIn(one));
    const { byState = [], plain = [] } = Object.groupBy(reading.numbers.filter(wasRead), ({ field }) =>
      stateOfField(field) === null ? 'plain' : 'byState',
    );
    const numbers = plain.flatMap(({ store, name, kind, field, value }) => {
      const key = numberKey({ store, name, field });
      const isNew = !this.#firstValues.has(key);
      if (isNew) this.#firstValues.set(key, value);
      const offset = value - (this.#firstValues.get(key) ?? 0);
      const mayCount = !isSearch || offset !== 0 || (isNew && this.#searchedStores.has(store));
      return mayCount ? { store, name, kind, field, offset } : [];
    });
    for (const table of plain.filter(({ field }) => field === STATES)) numbers.push(...this.#statesIn(table, byState));
    // The numbers of a store that the first search missed are all new at the next.
    if (isSearch) for (const store of [...stores, ...unread.map((one) => one.store)]) this.#searchedStores.add(store);
    return { type: 'counted', atMs, startMs, ...(isSearch && { isSearch }), stores, marks, numbers, unread };
  }

  /** A state that no row has is not read. One whose number never moves is the user's data, and is not recorded. */
  #statesIn({ store, name, kind }: Place, all: Reading['numbers']): Counted['numbers'] {
    const key = placeKey({ store, name });
    const now = new Map(all.flatMap((one) => (placeKey(one) === key ? [[one.field, one.value]] : [])));
    const { first, moved } = this.#states.get(key) ?? { first: now, moved: new Set<string | null>() };
    this.#states.set(key, { first, moved });
    const offsetOf = (field: string | null): number => (now.get(field) ?? 0) - (first.get(field) ?? 0);
    for (const field of [...first.keys(), ...now.keys()]) if (offsetOf(field) !== 0) moved.add(field);
    return [...moved].map((field) => ({ store, name, kind, field, offset: offsetOf(field) }));
  }

  #changesIn({
    store,
    name,
    kind,
    serials,
    expires,
    isQueue,
    states,
  }: Reading['marks'][number]): Counted['marks'][number] {
    const place = { store, name, kind };
    const { counts: before = new Map<number, number>(), recorder = new StateRecorder() } =
      this.#marks.get(placeKey(place)) ?? {};
    const counts = new Map(
      [...Map.groupBy(serials, (serial) => serial)].map(([serial, { length }]) => [serial, length]),
    );
    this.#marks.set(placeKey(place), { place, counts, recorder });
    const changes = [...new Set([...before.keys(), ...counts.keys()])]
      .filter((serial) => before.get(serial) !== counts.get(serial))
      .map((serial): [number, number] => [serial, counts.get(serial) ?? 0]);
    return { ...place, ...(expires && { expires }), ...(isQueue && { isQueue }), changes, ...recorder.record(states) };
  }
}
