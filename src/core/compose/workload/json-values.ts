/** Finds the values of a JSON text with their offsets, so that one can change while all other bytes stay. Pure. */
import { createScanner } from 'jsonc-parser';

/** `value` is as the text has it, from `start` on, without quotes. An item of an array has the `name` of that array. */
export type JsonValue = {
  type: 'string' | 'number' | 'keyword';
  name: string;
  value: string;
  start: number;
  /** Its position, if it is an item of an array. */
  index?: number;
  /** The name of its object, after that of the next outer one if it has just begun, as in `"event": {"connect": {`. */
  owners: string[];
};

/** An open object or array. `member` names its present member, and `index` counts those before. */
type Container = { isArray: boolean; member: string; index: number; owners: string[] };

function typeOf(token: string): JsonValue['type'] | null {
  if (token.length > 1 && token.startsWith('"') && token.endsWith('"')) return 'string';
  if (['true', 'false', 'null'].includes(token)) return 'keyword';
  return Number.isNaN(Number(token)) ? null : 'number';
}

function opened(isArray: boolean, parent: Container | undefined): Container {
  const { member = '', index = 0, owners = [] } = parent ?? {};
  if (parent?.isArray) return { isArray, member: isArray ? member : '', index: 0, owners };
  const outer = index === 0 ? owners.slice(-1) : [];
  return { isArray, member: isArray ? member : '', index: 0, owners: [...outer, member].filter(Boolean) };
}

/**
 * Reads tokens and not a tree, because a body may be cut off, hold one document per line, or have a placeholder such as
 * `{value}` for a number.
 */
export function jsonValuesIn(text: string): JsonValue[] {
  const scanner = createScanner(text, true);
  const values: JsonValue[] = [];
  const open: Container[] = [];
  let previous = '';
  for (scanner.scan(); scanner.getTokenOffset() < text.length; scanner.scan()) {
    const offset = scanner.getTokenOffset();
    const [token, inner] = [text.slice(offset, offset + scanner.getTokenLength()), open.at(-1)];
    const type = typeOf(token);
    if (token === '{' || token === '[') open.push(opened(token === '[', inner));
    else if (token === '}' || token === ']') open.pop();
    else if (inner && token === ',') inner.index += 1;
    else if (inner && type) {
      const [value, start] = type === 'string' ? [token.slice(1, -1), offset + 1] : [token, offset];
      const { isArray, member: name, index, owners } = inner;
      if (isArray || previous === ':') values.push({ type, name, value, start, owners, ...(isArray && { index }) });
      else inner.member = value;
    }
    previous = token;
  }
  return values;
}
