/** Suspends single-key shortcuts while a dialog is open. */
import { navigationStore } from '../stores/navigation-store.ts';

/**
 * Whether a dialog covers the key event's target. A dialog counts even while it is still opening and does not have the
 * focus. A modal that contains the target does not count, so that shortcuts work on the graph in presentation mode,
 * which is a modal.
 */
export function isDialogOver(target: EventTarget | null): boolean {
  if (navigationStore.getState().dialog !== null) return true;
  const modals = [...document.querySelectorAll('[aria-modal="true"]')];
  // Check visibility, because a closed dialog may stay mounted to preserve its input.
  return modals.some((modal) => modal.checkVisibility() && !(target instanceof Node && modal.contains(target)));
}
