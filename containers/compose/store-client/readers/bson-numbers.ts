/** Sums the numeric fields of BSON documents. It builds no objects, which would take most of a scan's time. */
import { BSON } from 'mongodb';
import { shapeOf } from './name-patterns.ts';
import { isKeyName } from './reader.ts';

const [DOUBLE, DOCUMENT, REGEX, INT32, INT64, DECIMAL] = [0x01, 0x03, 0x0b, 0x10, 0x12, 0x13];
/** By BSON type: the size of a value, or what it has beyond the length with which it begins. */
const FIXED_BYTES: Record<number, number> = { 1: 8, 7: 12, 8: 1, 9: 8, 16: 4, 17: 8, 18: 8, 19: 16 };
const BYTES_BEYOND_LENGTH: Record<number, number> = { 2: 4, 3: 0, 4: 0, 5: 5, 12: 16, 13: 4, 14: 4, 15: 0 };

const DEPTH_MAX = 4;
/** More fields than this in one embedded document are a map whose keys are data. They are summed together as `*`. */
const FIELDS_MAX = { top: 500, embedded: 32 };

/** `sum` is null until the field has held a number. */
type Field = { sum: number | null; fields: Map<string, Field>; byName: Map<string, Field | null> };

const newField = (): Field => ({ sum: null, fields: new Map(), byName: new Map() });

function endOfValue(bytes: Buffer, type: number, start: number): number {
  if (type === REGEX) return bytes.indexOf(0, bytes.indexOf(0, start) + 1) + 1;
  const beyond = BYTES_BEYOND_LENGTH[type];
  return start + (beyond === undefined ? (FIXED_BYTES[type] ?? 0) : bytes.readInt32LE(start) + beyond);
}

function numberAt(bytes: Buffer, type: number, start: number): number {
  if (type === INT32) return bytes.readInt32LE(start);
  if (type === DOUBLE) return bytes.readDoubleLE(start);
  if (type === INT64) return Number(bytes.readBigInt64LE(start));
  return Number(new BSON.Decimal128(bytes.subarray(start, start + 16)).toString());
}

/** Where the value of a field begins, given where the field does. */
function startOfValue(bytes: Buffer, at: number): number {
  let end = at + 1;
  while (bytes[end]) end += 1;
  return end + 1;
}

/** Calls `visit` with the type of each field of a document or array, and where the field and its value begin. */
export function forEachField(
  bytes: Buffer,
  documentStart: number,
  visit: (type: number, at: number, start: number) => void,
): void {
  for (let at = documentStart + 4, type = bytes[at]; type; type = bytes[at]) {
    const start = startOfValue(bytes, at);
    visit(type, at, start);
    at = endOfValue(bytes, type, start);
  }
}

export const nameAt = (bytes: Buffer, at: number, start: number): string => bytes.toString('latin1', at + 1, start - 1);

export class BsonSums {
  readonly #prefix: string;
  readonly #top = newField();

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  add(bytes: Buffer, documentStart = 0): void {
    this.#addFields(this.#top, bytes, documentStart, 1);
  }

  /** By path, such as `total.cents`. */
  sums(): Map<string, number> {
    const sums = new Map<string, number>();
    const collect = ({ sum, fields }: Field, path: readonly string[]): void => {
      const name = path.join('.');
      if (sum !== null) sums.set(name, (sums.get(name) ?? 0) + sum);
      const isMap = fields.size > (path.length === 0 ? FIELDS_MAX.top : FIELDS_MAX.embedded);
      for (const [shape, field] of fields) collect(field, [...path, isMap ? '*' : shape]);
    };
    collect(this.#top, []);
    return sums;
  }

  #addFields(parent: Field, bytes: Buffer, documentStart: number, depth: number): void {
    forEachField(bytes, documentStart, (type, at, start) => {
      const isNumber = type === INT32 || type === DOUBLE || type === INT64 || type === DECIMAL;
      const isEmbedded = type === DOCUMENT && depth < DEPTH_MAX;
      const field = isNumber || isEmbedded ? this.#fieldOf(parent, nameAt(bytes, at, start)) : null;
      if (field !== null && isNumber) field.sum = (field.sum ?? 0) + numberAt(bytes, type, start);
      if (field !== null && isEmbedded) this.#addFields(field, bytes, start, depth + 1);
    });
  }

  /** Null for a key, whose sum means nothing. */
  #fieldOf({ fields, byName }: Field, name: string): Field | null {
    const known = byName.get(name);
    if (known !== undefined) return known;
    const shape = fields.size > FIELDS_MAX.top ? '*' : shapeOf(name, this.#prefix);
    const field = isKeyName(name) ? null : (fields.get(shape) ?? newField());
    if (field !== null) fields.set(shape, field);
    if (byName.size < FIELDS_MAX.top) byName.set(name, field);
    return field;
  }
}
