/**
 * Batches callbacks at the end of the current event loop turn. Callbacks added during the batch run in the same turn,
 * whereas `setImmediate` would defer them to the next.
 */
let callbacks: (() => void)[] = [];

/** Queues `callback` for the end of this turn, in FIFO order. */
export function atTurnEnd(callback: () => void): void {
  callbacks.push(callback);
  if (callbacks.length === 1) setImmediate(run);
}

function run(): void {
  try {
    // The array may grow during iteration.
    for (const callback of callbacks) callback();
  } finally {
    callbacks = [];
  }
}
