/**
 * Captures the keys that are pressed after the palette opens but before its input has the focus. That gap can last
 * several frames.
 */
import { useWindowEvent } from '@mantine/hooks';
import { useRef, type FocusEvent } from 'react';
import { palette, paletteStore } from '../../shared/stores/palette-store.ts';

/** `flush` moves the captured text into the input once it has the focus. `discard` drops it. */
type TypeAhead = { flush: (event: FocusEvent<HTMLInputElement>) => void; discard: () => void };

function isForPalette(event: KeyboardEvent): boolean {
  if (!paletteStore.getState().opened) return false;
  if (event.target instanceof Element && event.target.closest('[data-palette]')) return false;
  // Do not capture Ctrl and Cmd shortcuts. Do capture characters typed with AltGr, which Windows reports as Ctrl+Alt.
  return event.getModifierState('AltGraph') || !(event.ctrlKey || event.metaKey);
}

export function useTypeAhead(): TypeAhead {
  const typed = useRef<string[]>([]);
  const capture = (event: KeyboardEvent): void => {
    if (!isForPalette(event)) return;
    event.preventDefault();
    event.stopPropagation();
    // Enter is deliberately not handled: it would run a match that has not been displayed yet.
    if (event.key === 'Escape') palette.close();
    else if (event.key === 'Backspace') typed.current.pop();
    else if (event.key.length === 1) typed.current.push(event.key);
  };
  useWindowEvent('keydown', capture, { capture: true });
  return {
    flush({ currentTarget: input }) {
      const text = typed.current.splice(0).join('');
      if (text === '') return;
      // Dispatch an input event, because Spotlight selects the first match only on such an event. Changing its query
      // prop is not enough.
      input.setRangeText(text, 0, input.value.length, 'end');
      input.dispatchEvent(new Event('input', { bubbles: true }));
    },
    discard() {
      typed.current = [];
    },
  };
}
