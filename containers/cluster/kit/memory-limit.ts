/** The memory limit of this process, from which its buffer limits are derived. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

const MEBIBYTE = 1024 * 1024;

/**
 * Returns the container's memory limit in bytes, or else the machine's memory. The result is capped at twice the heap
 * limit, so that `--max-old-space-size` also limits buffers.
 */
export function memoryLimitBytes(): number {
  const constrained = process.constrainedMemory();
  return Math.min(2 * heapLimitBytes(), constrained > 0 ? constrained : Number.POSITIVE_INFINITY, totalmem());
}

/**
 * Returns `--max-old-space-size` if set, otherwise V8's heap limit. The flag is preferred because V8's limit includes
 * up to 200 MB of young generation, which long-lived objects cannot use.
 */
function heapLimitBytes(): number {
  const options = `${process.env['NODE_OPTIONS'] ?? ''} ${process.execArgv.join(' ')}`;
  const flagMebibytes = [...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return flagMebibytes === undefined ? getHeapStatistics().heap_size_limit : Number(flagMebibytes) * MEBIBYTE;
}
