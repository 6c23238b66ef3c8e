import type { Captured, LearnedKind } from '../../workload/learned-requests.ts';
import { addressOf } from '../../workload/addressed-request.ts';
import { chosenBy, type Choice } from './write-choice.ts';
import { requestOf, withoutShortIds, type LearnedWrite } from './learned-writes.ts';

/** A request that was no step of the smoke test, and so is only ever sent as it is. Null if it cannot be sent again. */
export function loneWriteOf(captured: Captured, kind: LearnedKind, state: number, choice: Choice): LearnedWrite | null {
  const label = withoutShortIds(addressOf({ kind, captured }) ?? '');
  if (label === '') return null;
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
    ...chosenBy(choice, { label, kind, captured }),
  };
}
