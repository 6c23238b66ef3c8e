/** A JSON value varies as a whole if it holds one time or generated id. Its outline leaves those out, so that the rest can be compared. Pure. */
import type { Cell } from '#protocol/store-changes.ts';

const GENERATED = [
  /\d{4}-\d\d-\d\d[ T]\d\d:[\d:.]+/g,
  /\b(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24,})\b/gi,
  /\b[12]\d{9}(?:\d{3}){0,2}(?:\.\d+)?\b/g,
];

const withoutGenerated = (text: string): string => GENERATED.reduce((rest, form) => rest.replaceAll(form, '*'), text);

/** Null unless the value is an object or a list with such a part. */
export function outlineOf(value: Cell): string | null {
  const outline = typeof value === 'string' && /^[[{]/.test(value) ? withoutGenerated(value) : null;
  return outline === value ? null : outline;
}
