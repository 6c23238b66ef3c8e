/**
 * A JSON value varies as a whole if it holds one time or generated id. Its outline leaves those out, so that the rest can be
 * compared. If more than that varies, it is compared path by path. Pure.
 */
import type { Cell } from '#protocol/store-changes.ts';
import { parseJson } from '../../../workload/json-text.ts';

const GENERATED = [
  /\d{4}-\d\d-\d\d[ T]\d\d:[\d:.]+/g,
  /\b(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24,})\b/gi,
  /\b[12]\d{9}(?:\d{3}){0,2}(?:\.\d+)?\b/g,
];

const withoutGenerated = (text: string): string => GENERATED.reduce((rest, form) => rest.replaceAll(form, '*'), text);

export const isJson = (value: Cell): value is string => typeof value === 'string' && /^[[{]/.test(value);

/** Null unless the value is an object or a list with such a part. */
export function outlineOf(value: Cell): string | null {
  const outline = isJson(value) ? withoutGenerated(value) : null;
  return outline === value ? null : outline;
}

const DEPTH_MAX = 8;

/** Each value with its path, such as `items.0.price`. */
export function leavesOf(value: unknown, path: string[] = []): [string, Cell][] {
  if (typeof value !== 'object' || value === null || path.length >= DEPTH_MAX)
    return [[path.join('.'), typeof value === 'object' ? JSON.stringify(value) : (value as Cell)]];
  return Object.entries(value).flatMap(([name, child]) => leavesOf(child, [...path, name]));
}

/** By path, the values of a JSON text, without their times and generated ids. */
export const partsOf = (value: Cell): Map<string, string> =>
  new Map(
    (isJson(value) ? leavesOf(parseJson(value) ?? {}) : []).map(([path, leaf]) => [
      withoutGenerated(path),
      withoutGenerated(String(leaf)),
    ]),
  );
