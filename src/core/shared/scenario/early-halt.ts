/**
 * Decides whether a run can end early because guarantees were violated. A scenario's `guarantees` must hold, and its
 * `broken` guarantees are expected to be violated.
 */
import { withRequests } from '../guarantees/built-in-guarantees.ts';
import type { Guarantee } from '../guarantees/guarantee.ts';
import { lossCounterFor } from '../guarantees/lost-writes.ts';
import type { RunRecord } from './conclude.ts';
import { expectsMoreThanBroken, type Scenario } from './scenario-schema.ts';

/**
 * Returns the reason to end the run early, or null to continue. A run ends early only when all its guarantees have been
 * violated. It never ends early if a guarantee counts lost writes, because counting them needs the final read of all
 * keys.
 */
export function haltAfterViolations(scenario: Scenario, violated: ReadonlySet<Guarantee>): RunRecord['halt'] {
  const { guarantees, broken } = scenario.expect;
  const isDecided = (guarantee: Guarantee) =>
    violated.has(guarantee) && lossCounterFor(withRequests(guarantee)) === null;
  if (![...guarantees, ...broken].every(isDecided)) return null;
  if (guarantees.length > 0) return 'failure';
  return expectsMoreThanBroken(scenario) ? null : 'all-seen';
}
