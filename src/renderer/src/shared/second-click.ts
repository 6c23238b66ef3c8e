/**
 * Makes every control of the window act once per double click. The second click is dropped before any handler sees it,
 * so it cannot hit another control that the first click has moved under the pointer.
 */

/** Spread this on a control that is meant to be pressed in quick succession, such as a zoom button or a counter. */
export const REPEATABLE = { 'data-repeatable': true } as const;

const isRepeatable = (target: EventTarget | null): boolean =>
  target instanceof Element && target.closest('[data-repeatable]') !== null;

function drop(event: Event): void {
  event.preventDefault();
  event.stopImmediatePropagation();
}

export function ignoreSecondClicks(): void {
  // `detail` is the system's click count, which depends on time and position, not on the element.
  const onClick = (event: MouseEvent): void => {
    if (event.detail > 1 && !isRepeatable(event.target)) drop(event);
  };
  // A held Enter key presses a button, or submits a form, on every auto-repeat.
  const onKeyDown = (event: KeyboardEvent): void => {
    const isTyping = event.target instanceof HTMLTextAreaElement;
    if (event.repeat && event.key === 'Enter' && !isTyping && !isRepeatable(event.target)) drop(event);
  };
  window.addEventListener('click', onClick, { capture: true });
  window.addEventListener('keydown', onKeyDown, { capture: true });
}
