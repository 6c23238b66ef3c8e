/** A JSON value varies as a whole if it holds one time or generated id. Its outline leaves those out, so that the rest can be compared. Pure. */
import type { Cell } from '#protocol/store-changes.ts';

const GENERATED = [
  /\d{4}-\d\d-\d\d[ T]\d\d:[\d:.]+/g,
  /\b(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24,})\b/gi,
  /\b[12]\d{9}(?:\d{3}){0,2}(?:\.\d+)?\b/g,
];

const withoutGenerated = (text: string): string => GENERATED.reduce((rest, form) => rest.replaceAll(form, '*'), text);

/** Null unless `to` is an object or a list with such a part, and differs from `from` in more than those. */
export function outlineOf(from: Cell, to: Cell): string | null {
  if (typeof to !== 'string' || !/^[[{]/.test(to)) return null;
  const outline = withoutGenerated(to);
  return outline === to || outline === withoutGenerated(String(from)) ? null : outline;
}
