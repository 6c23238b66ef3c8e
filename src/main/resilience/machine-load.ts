/** Detects a machine whose CPU wait times distort a resilience run. Windows reports no load average. */
import { availableParallelism, loadavg } from 'node:os';

/** Above this load average per core, CPU wait times are comparable to the injected delay and to a short backoff. */
const MAX_LOAD_PER_CORE = 4;

/** Returns the load average over the last 1 or 5 minutes if it is too high, and null otherwise. */
export function excessiveLoad(minutes: 1 | 5): { load: number; cores: number } | null {
  const load = loadavg()[minutes === 1 ? 0 : 1] ?? 0;
  const cores = availableParallelism();
  return load > MAX_LOAD_PER_CORE * cores ? { load: Math.round(load), cores } : null;
}
