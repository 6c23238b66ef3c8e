/** Splits a list of items across frames, so that none exceeds FRAME_BYTES_MAX. */
import { FRAME_BYTES_MAX } from './frames.ts';

/** Maximum size of the items in one frame. Leaves room for the frame head's other fields. */
const BATCH_BYTES_MAX = FRAME_BYTES_MAX - 64 * 1024;
const ITEMS_MAX = 1_000;
/** Worst-case JSON size of one UTF-16 code unit (`\u001f`). */
const ESCAPED_BYTES = 6;
/** Bytes allowed per item for everything but its content: ids, tokens and field names. */
const ITEM_OVERHEAD_BYTES = 2_048;

/**
 * Splits items, in order, into batches of at most 1,000 that each fit in a frame.
 * @param contentOf returns the variable-size part of an item, from which its size is estimated
 */
export function splitForFrames<Item>(items: readonly Item[], contentOf: (item: Item) => unknown): Item[][] {
  const batches: Item[][] = [];
  let batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    const itemBytes = ITEM_OVERHEAD_BYTES + bytesAtMost(contentOf(item));
    if (batch.length > 0 && (batch.length === ITEMS_MAX || bytes + itemBytes > BATCH_BYTES_MAX)) {
      batches.push(batch);
      batch = [];
      bytes = 0;
    }
    batch.push(item);
    bytes += itemBytes;
  }
  if (batch.length > 0) batches.push(batch);
  return batches;
}

/** Upper bound on a value's JSON size. Strings are estimated without encoding them. */
function bytesAtMost(content: unknown): number {
  if (typeof content === 'string') return content.length * ESCAPED_BYTES;
  // One UTF-16 code unit takes at most 3 bytes in UTF-8.
  return typeof content === 'object' ? JSON.stringify(content).length * 3 : 0;
}
