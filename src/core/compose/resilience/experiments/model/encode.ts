/** Turns changed rows into their recorded form, in which numbers stand for the values. Pure. */
import type { Cell, Row, RowChange } from '#protocol/store-changes.ts';
import { isStateName } from '#protocol/row-state.ts';
import { isKeyName } from '#protocol/store-reading.ts';
import { jsonValuesIn } from '../../../workload/json-values.ts';
import type { Change, ChangedCell, ExperimentCall } from '../../recording/experiment-events.ts';
import { editOf } from './edit.ts';
import { isJson, outlineOf, partsOf } from './outlines.ts';
import { placeOf } from './places.ts';

/** A UUID, a MongoDB object id, or a number. */
const ID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24}|\d+/gi;
const NEW_ID = '\0';
export const WORD = /^\p{L}[\p{L}\d_ -]{0,39}$/u;
/** A date with its time, or the seconds, milliseconds or microseconds since 1970. */
export const TIME = /\d{4}-\d\d-\d\d[ T]\d\d:|\b[12]\d{9}(?:\d{3}){0,2}\b/;
const SHOWN_MAX = 40;
export const SECRET_LENGTH_MIN = 20;

/** A larger number may be the status of a response. */
const ENUM_MAX = 99;

/** Rails and Django often store a state as a small number. */
export const isEnum = (name: string, value: Cell): boolean =>
  Number.isInteger(value) && Math.abs(Number(value)) <= ENUM_MAX && isStateName(name);

export type Circumstances = {
  /** What the steps before a fresh copy have changed. Their rows get new ids each time, and are named by their position. */
  prepared?: readonly RowChange[];
  /** The cookies and tokens that the responses have issued. */
  issued?: readonly string[];
  /** Those of the responses. */
  statuses?: readonly (number | null)[];
};

/** Between the usual times to live of two and three minutes. */
const LASTING_MS = 150_000;

const expires = ({ key, before, after }: RowChange): boolean =>
  key[0] === 'key' && (after ?? before)?.['expires'] === true;

function identityOf({ key, before, after }: RowChange): Cell {
  const whole = after ?? before ?? {};
  const identity = key.length === 0 ? Object.values(whole) : key.map((name) => whole[name] ?? null);
  return identity.length === 1 ? (identity[0] ?? null) : identity.join(', ');
}

/** A table without a key shows an update as a deletion and an insertion. Two that differ only in their times are one row. */
function withRenewedTimes(rows: readonly RowChange[]): RowChange[] {
  const steadyIn = ({ before, after }: RowChange) =>
    Object.entries(after ?? before ?? {}).filter(([, value]) => !TIME.test(String(value)));
  const groups = Map.groupBy(rows, (row, index) =>
    row.key.length > 0 ? index : JSON.stringify([placeOf(row), steadyIn(row)]),
  );
  return [...groups.values()].flatMap((group) => {
    const { removed = [], added = [] } = Object.groupBy(group, ({ after }) => (after ? 'added' : 'removed'));
    const renewed = removed
      .slice(0, added.length)
      .map((row, index) => ({ ...row, key: steadyIn(row).map(([name]) => name), after: added[index]?.after ?? null }));
    return [...renewed, ...removed.slice(renewed.length), ...added.slice(renewed.length)];
  });
}

/** The column that has risen by one, if the row has no other amount, such as a capacity. */
function soleCountIn({ key, before, after }: RowChange): string | undefined {
  const [[name, value] = [], ...rest] = Object.entries(after ?? {}).filter(
    ([column, cell]) =>
      typeof cell === 'number' && cell !== 0 && !key.includes(column) && !isKeyName(column) && !TIME.test(String(cell)),
  );
  return name !== undefined && rest.length === 0 && value === Number(before?.[name] ?? 0) + 1 ? name : undefined;
}

/** The values of a run. They may be personal data, so this must stay in memory. */
export class Values {
  readonly #ids = new Map<string, number>();
  readonly #texts: string[] = [];

  /** The value as it is shown to the user. A long one begins shortly before it differs from the value `beside` it. */
  textOf(id: number, beside = id): string {
    const [whole = '', compared = ''] = [this.#texts[id], this.#texts[beside]];
    let shared = 0;
    while (id !== beside && shared < whole.length && whole[shared] === compared[shared]) shared += 1;
    const excerpt = shared < SHOWN_MAX - 1 ? whole : `…${whole.slice(shared - SHOWN_MAX / 2)}`;
    const text = excerpt.replaceAll(/\p{Cc}/gu, ' ');
    return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX - 1)}…` : text;
  }

  /** Whether the value is JSON with this key. Its own quotes are escaped. */
  hasKey(id: number, name: string): boolean {
    return this.#texts[id]?.includes(`\\"${name}\\":`) === true;
  }

  /** Without the keys that expire. */
  encode(rows: readonly RowChange[], circumstances: Circumstances = {}): Change[] {
    return this.#encode(rows, circumstances, (row) => !expires(row));
  }

  /** The keys that expire, but are left after the longest wait. `ageMs` is the time since their experiment began. */
  encodeExpiring(rows: readonly RowChange[], ageMs: number): Change[] {
    return this.#encode(rows, {}, (row) => expires(row) && (row.ttlMs ?? 0) + ageMs > LASTING_MS);
  }

  #encode(rows: readonly RowChange[], circumstances: Circumstances, isChosen: (row: RowChange) => boolean): Change[] {
    const { prepared = [], issued = [], statuses = [] } = circumstances;
    const positions = new Map(
      [
        ...Map.groupBy(
          prepared.filter(({ before }) => before === null),
          placeOf,
        ),
      ].flatMap(([place, group]) =>
        group.map((row, index) => [`${place} ${identityOf(row)}`, `new row ${index + 1}`] as const),
      ),
    );
    const isIssued = (value: Cell): boolean =>
      typeof value === 'string' && value.length >= SECRET_LENGTH_MIN && issued.some((text) => text.includes(value));
    const newIds = new Set(
      rows.flatMap(({ key, serials = [], before, after }) =>
        [...(key.length === 1 ? key : []), ...serials].flatMap((name) =>
          before === null && after !== null && name in after ? String(after[name]) : [],
        ),
      ),
    );
    return withRenewedTimes(rows.filter(isChosen)).map((row) => {
      const { store, table, key, before, after } = row;
      const whole = after ?? before ?? {};
      const op = before === null ? 'insert' : after === null ? 'delete' : 'update';
      const id = this.#idOf(positions.get(`${placeOf(row)} ${identityOf(row)}`) ?? identityOf(row));
      const cells = after === null ? {} : this.#cellsOf(before, after, newIds);
      for (const [name, cell] of op === 'insert' ? Object.entries(cells) : [])
        if (statuses.includes(Number(whole[name]))) cell.isStatus = true;
      const count = cells[soleCountIn(row) ?? ''];
      if (count) count.isNext = true;
      const isSession = op === 'insert' && Object.values(whole).some(isIssued);
      // The fields of a Redis hash share one column, which one time among them must not make volatile.
      const time = op === 'update' && String(key) === 'key,field' && cells['value']?.isTime && cells['value'];
      return { store, table, op, key: id, cells: time ? { time } : cells, ...(isSession && { isSession }) };
    });
  }

  /** The ids from a call's response, and the first of them that one of the rows has received. */
  encodeIssued(rows: readonly RowChange[], ids: readonly string[]): Pick<ExperimentCall, 'issued' | 'receipt'> {
    if (ids.length === 0) return {};
    const stored = ids.find((id) =>
      rows.some(({ after }) =>
        Object.values(after ?? {})
          .map(String)
          .includes(id),
      ),
    );
    return { issued: ids.map((id) => this.#idOf(id)), ...(stored !== undefined && { receipt: this.#idOf(stored) }) };
  }

  #cellsOf(before: Row | null, after: Row, newIds: ReadonlySet<string>): Change['cells'] {
    const columns = Object.keys({ ...before, ...after });
    const changed = columns.filter((name) => before === null || (before[name] ?? null) !== (after[name] ?? null));
    return Object.fromEntries(
      changed.map((name): [string, ChangedCell] => {
        const [from = null, to = null] = [before?.[name], after[name]];
        // In a young database a counter often equals an id, and masking it would hide a lost update.
        const mayRefer = before === null || typeof to === 'string' || isKeyName(name);
        const isState = typeof to === 'boolean' || isEnum(name, to);
        const masked =
          mayRefer && to !== null && (!isState || isKeyName(name)) ? withoutIds(String(to), newIds, from) : null;
        const [edit, outline] = [editOf(from, to), this.#outlineOf(from, to, newIds)];
        const cell = {
          ...(before !== null && { from: this.#idOf(from) }),
          to: this.#idOf(to),
          ...(before !== null && from === null && { wasNull: true as const }),
          ...(typeof from !== 'string' && Boolean(from) && !isEnum(name, from) && { wasSet: true as const }),
          ...(masked !== null && { masked: this.#idOf(masked) }),
          ...(outline !== null && { outline }),
          ...(isJson(to) && { parts: this.#partsOf(from, to, newIds) }),
          ...(edit !== null && { edit: this.#idOf(edit) }),
          ...(typeof from === 'number' &&
            typeof to === 'number' &&
            !isState && { by: Number((to - from).toPrecision(12)) }),
          ...((isState || (typeof to === 'string' && WORD.test(to))) && { isLabel: true as const }),
          ...(typeof to === 'string' && WORD.test(to) && /\d/.test(to) && { isNumbered: true as const }),
          ...((to === null || to === '') && { isEmpty: true as const }),
          ...(to === 0 && { isZero: true as const }),
          ...(TIME.test(String(to)) && { isTime: true as const }),
        };
        return [name, cell];
      }),
    );
  }

  #outlineOf(from: Cell, to: Cell, newIds: ReadonlySet<string>): NonNullable<ChangedCell['outline']> | null {
    const outline = outlineOf(to);
    if (outline === null) return null;
    if (outline === outlineOf(from)) return 'same';
    return { to: this.#idOf(outline), masked: this.#idOf(withoutIds(outline, newIds, from) ?? outline) };
  }

  #partsOf(from: Cell, to: Cell, newIds: ReadonlySet<string>): NonNullable<ChangedCell['parts']> {
    const [before, after] = [partsOf(from), partsOf(to)];
    const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
      (path) => before.get(path) !== after.get(path),
    );
    return Object.fromEntries(
      changed.map((path) => {
        const value = after.get(path) ?? null;
        const masked =
          value === null || (before.has(path) && !isKeyName(path)) ? null : withoutIds(value, newIds, null);
        return [path, { to: this.#idOf(value), ...(masked !== null && { masked: this.#idOf(masked) }) }];
      }),
    );
  }

  #idOf(value: Cell): number {
    const text = JSON.stringify(value);
    const id = this.#ids.get(text) ?? this.#texts.push(text) - 1;
    this.#ids.set(text, id);
    return id;
  }
}

/** Null if the text holds none of the ids. A JSON field that had a number `before`, and is no key, is a counter. */
function withoutIds(text: string, ids: ReadonlySet<string>, before: Cell): string | null {
  if (ids.size === 0) return null;
  const numbersIn = (json: Cell) =>
    isJson(json) ? jsonValuesIn(json).filter(({ type, index }) => type === 'number' && index === undefined) : [];
  const counters = new Set(numbersIn(before).flatMap(({ name }) => (isKeyName(name) ? [] : name)));
  const counts = new Set(numbersIn(text).flatMap(({ name, start }) => (counters.has(name) ? start : [])));
  const masked = ids.has(text)
    ? NEW_ID
    : text.replaceAll(ID, (id, index: number) => (ids.has(id) && !counts.has(index) ? NEW_ID : id));
  return masked === text ? null : masked;
}
