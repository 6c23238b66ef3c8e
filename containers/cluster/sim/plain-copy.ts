import { StoredWrite } from '../protocol/record-codec.ts';

/**
 * Deep-copies a message for the network or the disk, as serialisation would, so that nodes never share mutable state.
 * Byte arrays and `StoredWrite`s are not copied, because they are immutable once sent. Throws for values that JSON
 * cannot represent.
 */
export function plainCopy<Value>(value: Value): Value;
export function plainCopy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || value instanceof StoredWrite) {
    if (typeof value === 'function' || typeof value === 'symbol') throw new TypeError(`${typeof value} cannot be sent`);
    return value;
  }
  if (Array.isArray(value)) {
    const copy: unknown[] = [];
    for (const item of value) copy.push(plainCopy(item));
    return copy;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    throw new TypeError(`${value.constructor.name} cannot be sent: plain data only`);
  }
  const source = value as Record<string, unknown>;
  const copy: Record<string, unknown> = {};
  for (const name in source) if (source[name] !== undefined) copy[name] = plainCopy(source[name]);
  return copy;
}
