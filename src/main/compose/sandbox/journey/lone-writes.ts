import { message } from '#core/compose/resilience/message.ts';
import type { Captured, LearnedKind } from '#core/compose/workload/learned-requests.ts';
import { addressOf, isNamed } from '../../resilience/learning-notebook.ts';
import { requestOf, withoutShortIds, type LearnedWrite } from './learned-writes.ts';

/** A request that was no step of the smoke test, and so is only ever sent as it is. Null if it cannot be sent again. */
export function loneWriteOf(
  captured: Captured,
  kind: LearnedKind,
  state: number,
  patterns: readonly string[],
): LearnedWrite | null {
  const label = withoutShortIds(addressOf({ kind, captured }) ?? '');
  if (label === '') return null;
  const own = patterns.filter((pattern) => isNamed(pattern, { label, kind, captured }));
  return {
    label,
    state,
    appended: [],
    changed: [],
    original: { request: requestOf(captured), response: captured.response },
    template: null,
    freshCopies: () => [].values(),
    reads: () => [],
    hasIdentity: false,
    patterns: own,
    reason: patterns.length > 0 && own.length === 0 ? message('resilience.write.untested.excluded') : null,
  };
}
