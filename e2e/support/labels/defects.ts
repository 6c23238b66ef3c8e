/** Decides from measured boxes which labels are unreadable. */
import type { Box, Label } from './measure.ts';

/** Boxes that overlap by less than this only touch. A space between words is wider. */
const TOLERANCE_PX = 1.5;
/** Texts that need a space between them. Units, brackets and punctuation may touch their neighbours. */
const WORD_END = /[\p{L}\p{N}.,:;%)]$/u;
const WORD_START = /^[\p{L}\p{N}+]/u;

const quote = ({ text }: Label): string => JSON.stringify(text.length > 40 ? `${text.slice(0, 39)}…` : text);

/** The extent of the boxes' intersection; a negative value is the gap between them. */
const intersection = (a: Box, b: Box) => ({
  width: Math.min(a.right, b.right) - Math.max(a.left, b.left),
  height: Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top),
});

/** Requires that `left` starts at or before `right`. */
function defectOfPair(left: Label, right: Label): string[] {
  if (left.visible === null || right.visible === null || left.layer !== right.layer) return [];
  const { width, height } = intersection(left.visible, right.visible);
  if (height <= TOLERANCE_PX || width < -TOLERANCE_PX || left.run === right.run) return [];
  if (width > TOLERANCE_PX) return [`overlap: ${quote(left)} and ${quote(right)}`];
  const isTruncated = left.visible.right < left.box.right;
  const needsSpace = !isTruncated && WORD_END.test(left.text) && WORD_START.test(right.text);
  return needsSpace ? [`run together: ${quote(left)} and ${quote(right)}`] : [];
}

export function findDefects(labels: readonly Label[]): string[] {
  const sorted = labels.toSorted((a, b) => a.box.left - b.box.left);
  const defects = sorted.flatMap((label, index) => [
    ...(label.clippedBy === null ? [] : [`clipped: ${quote(label)} by ${label.clippedBy}`]),
    ...sorted.slice(index + 1).flatMap((other) => defectOfPair(label, other)),
  ]);
  return [...new Set(defects)];
}
