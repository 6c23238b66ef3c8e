/** List virtualisation: computes the visible rows, plus overscan. */
import { useElementSize } from '@mantine/hooks';
import { useState, type UIEvent } from 'react';

export const ROW_HEIGHT = 28;
const OVERSCAN = 8;

export type RowRange = { first: number; end: number; before: number; after: number };

/**
 * Returns which of `count` rows to render: `first` up to but excluding `end`. `before` and `after` are the heights, in
 * px, of the spacers that replace the other rows.
 */
export function visibleRows(scrollTop: number, height: number, count: number, rowHeight = ROW_HEIGHT): RowRange {
  const top = Math.max(0, Math.floor(scrollTop / rowHeight) - OVERSCAN);
  const end = Math.min(count, Math.ceil((scrollTop + height) / rowHeight) + OVERSCAN);
  const first = Math.min(top, end);
  return { first, end, before: first * rowHeight, after: (count - end) * rowHeight };
}

/** The rows to render in the scrolling element that gets `scroller` as its props. */
export function useVisibleRows(count: number, rowHeight?: number) {
  const { ref, height } = useElementSize<HTMLDivElement>();
  const [scrollTop, setScrollTop] = useState(0);
  const onScroll = (event: UIEvent): void => setScrollTop(event.currentTarget.scrollTop);
  return { ...visibleRows(scrollTop, height, count, rowHeight), isMeasured: height > 0, scroller: { ref, onScroll } };
}
