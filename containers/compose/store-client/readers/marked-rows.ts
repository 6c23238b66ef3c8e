/** Collects the marks of a place's rows, and the states of those that belong to a single write. */
import { DATA, isStateName, TIME, type RowState } from '../../../shared/protocol/row-state.ts';
import type { FoundMarks } from '../../../shared/protocol/store-reading.ts';

/** Anything but ASCII's digits and punctuation. Written in ASCII, it suits a database of any encoding. */
const LETTER = String.raw`[^\x01-\x40\x5b-\x60\x7b-\x7f]`;
/** Words without digits, which leaves out marks, ids, addresses and dates. Also valid in PostgreSQL. */
export const LABEL = `^${LETTER}(${LETTER}|[_ -]){0,31}$`;
/** A state field may also hold a code. */
export const CODE = '^-?[0-9]{1,3}$';
/** A query puts this before the value of an enum, which the schema declares and which is therefore never data. */
export const DECLARED = '(enum) ';
const [IS_LABEL, IS_CODE] = [new RegExp(LABEL), new RegExp(CODE)];

/** A document with more fields is a map, whose keys are data. */
const FIELDS_MAX = 200;

/** Whether the field's value may be read as a label. A name with many digits is itself data. */
export const mayHoldState = (field: string): boolean =>
  /^[\p{L}_][\p{L}_.-]{0,62}\d?$/u.test(field) &&
  (isStateName(field) || !/pass|pwd|secret|token|key|salt|hash|credential/i.test(field));

export function stateLabelOf(field: string, value: unknown): string {
  if (value instanceof Date || value === TIME) return TIME;
  const text = typeof value === 'object' ? '' : String(value as string | number | boolean);
  if (text.startsWith(DECLARED)) return text.slice(DECLARED.length);
  return IS_LABEL.test(text) || (isStateName(field) && IS_CODE.test(text)) ? text : DATA;
}

export class MarkedRows {
  readonly serials: number[] = [];
  readonly #states = new Map<string, { state: RowState; serials: number[] }>();

  add(serials: readonly number[], fields?: () => (readonly [string, unknown])[]): void {
    for (const serial of serials) this.serials.push(serial);
    const entries = serials.length === 1 ? fields?.() : undefined;
    if (entries === undefined || entries.length > FIELDS_MAX) return;
    const state = Object.fromEntries(
      entries
        .filter(([field, value]) => value !== null && value !== undefined && mayHoldState(field))
        .map(([field, value]) => [field, stateLabelOf(field, value)]),
    );
    const key = JSON.stringify(state);
    const group = this.#states.get(key) ?? { state, serials: [] };
    group.serials.push(...serials);
    this.#states.set(key, group);
  }

  get found(): Pick<FoundMarks, 'serials' | 'states'> {
    return { serials: this.serials, ...(this.#states.size > 0 && { states: [...this.#states.values()] }) };
  }
}
