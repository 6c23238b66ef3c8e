/** Batches items, so that the window renders at most once per animation frame. */

/**
 * Flush delay while the page is hidden. A hidden page gets no animation frames, so without a timer the queue would grow
 * without limit.
 */
const HIDDEN_FLUSH_MS = 250;
/** The longest time that an item matching `isPrelude` is held back while waiting for the next item. */
const HOLD_MS = 100;

/**
 * Returns a function that queues items and passes them to `apply` once per frame. `isPrelude` identifies items that
 * usually come just before a more important one, such as a kill request before the exit. They are held back briefly, so
 * that rendering them does not delay the important item.
 */
export function createFrameBatcher<T>(
  apply: (items: T[]) => void,
  isPrelude: (item: T) => boolean = () => false,
): (items: readonly T[]) => void {
  let queue: T[] = [];
  let isScheduled = false;
  const flush = (): void => {
    isScheduled = false;
    const items = queue;
    queue = [];
    if (items.length > 0) apply(items);
  };
  const schedule = (): void => {
    if (isScheduled || queue.length === 0) return;
    isScheduled = true;
    if (document.hidden) setTimeout(flush, HIDDEN_FLUSH_MS);
    else requestAnimationFrame(flush);
  };
  return (items) => {
    const isHolding = queue.length > 0 && !isScheduled;
    queue.push(...items);
    if (queue.every(isPrelude)) setTimeout(schedule, HOLD_MS);
    // The item that the held-back items were waiting for has arrived. Render it now instead of in the next frame,
    // because the user is waiting for it.
    else if (isHolding) flush();
    else schedule();
  };
}
