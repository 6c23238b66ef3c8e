/**
 * Derives a safe member name from the name that a pulling worker reports. The `pull-` prefix avoids clashes with
 * built-in nodes.
 */
import { spanIdOf } from '../../../shared/algorithms/trace-context.ts';

const LENGTH_MAX = 40;
const PULLER = 'pull-';

/**
 * Returns the member name, such as `pull-w1` for `w1`. If the name had to be sanitized or shortened, a hash of the
 * original is appended to keep it unique.
 */
export function pullerName(name: string): string {
  const safe = name.normalize('NFC').replace(/[^\w.-]+/g, '_');
  if (safe === name && name.length <= LENGTH_MAX) return PULLER + name;
  return `${PULLER}${safe.slice(0, LENGTH_MAX)}-${spanIdOf(name).slice(0, 8)}`;
}

export function isPuller(node: string): boolean {
  return node.startsWith(PULLER);
}
