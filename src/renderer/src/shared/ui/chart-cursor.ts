/** Pointer and keyboard cursor for time charts. */
import { useState, type KeyboardEvent, type MouseEvent } from 'react';
import { secondAtX, type PlotRange } from './plot.ts';

/** Cursor shared by a group of charts, in seconds. Arrow keys move it by `step`; Enter calls `onPick`. */
export function useCursor({ from, to }: PlotRange, step: number, onPick?: (second: number) => void) {
  const [cursor, setCursor] = useState<number | null>(null);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowLeft') setCursor(Math.max(from, (cursor ?? to) - step));
    else if (event.key === 'ArrowRight') setCursor(Math.min(to, (cursor ?? to) + step));
    else if (event.key === 'Enter' && cursor !== null && onPick) onPick(cursor);
    else return;
    event.preventDefault();
  };
  return { cursor, setCursor, onKeyDown };
}

/** `onPoint` receives the time under the pointer, or null outside the plot. `onPick` receives the time of a click. */
export type PointerProps = {
  span: PlotRange;
  onPoint: (second: number | null) => void;
  onPick?: (second: number) => void;
};

/** Mouse handlers for a chart's container, which report the time under the pointer. */
export function pointerHandlers(width: number, { span, onPoint, onPick }: PointerProps) {
  const secondAt = ({ currentTarget, clientX }: MouseEvent): number | null =>
    secondAtX(width, span, clientX - currentTarget.getBoundingClientRect().left);
  return {
    onMouseMove: (event: MouseEvent): void => onPoint(secondAt(event)),
    onClick: (event: MouseEvent): void => {
      const second = secondAt(event);
      if (second !== null) onPick?.(second);
    },
    onMouseLeave: (): void => onPoint(null),
  };
}
