/** Checks in the journal that an injected fault was in effect for as long as the scenario planned. */
import type { Measure } from '../faults/fault.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { CheckReason } from './scenario-result.ts';

/**
 * Checks that the fault was in effect as planned. Returns null if so, and otherwise the reason why it is unconfirmed.
 * `healsAtMs` holds the wall-clock start times of the scenario's `heal` steps.
 */
export function whyUnconfirmed(
  fault: string,
  events: readonly JournalEvent[],
  healsAtMs: readonly number[],
): CheckReason | null {
  const faultEvents = events.filter(({ body }) => 'fault' in body && body.fault === fault);
  const end = faultEvents.find(({ body }) => body.type === 'fault-ended');
  if (end?.body.type !== 'fault-ended') return 'fault-interrupted';
  if (end.body.reason === 'failed') return { text: `the fault failed: ${end.body.why ?? 'no reason was recorded'}` };
  const askedAtMs = faultEvents[0]?.atMs ?? 0;
  const isHealedByStep = healsAtMs.some((atMs) => atMs >= askedAtMs && atMs <= end.atMs);
  if (end.body.reason === 'healed' && !isHealedByStep) return 'fault-interrupted';
  const measures = faultEvents.flatMap(({ body }) =>
    body.type === 'fault-measured' && (body.phase === 'during' || body.phase === 'whole') ? body.measures : [],
  );
  return measures.some(showsEffect) && !measures.some(contradictsFault) ? null : 'fault-unconfirmed';
}

/**
 * Whether a measurement shows that the fault had an effect. `of` is the number of messages that the fault could have
 * affected. If they are too few to check the fault's size, `ok` is null, and one affected message is enough.
 */
const showsEffect = ({ ok, of, found }: Measure): boolean => of !== 0 && (ok ?? (of !== undefined && (found ?? 0) > 0));

/**
 * Whether the fault leaked or had the wrong size. Heartbeats of a paused node are exempt: they can arrive late on a
 * busy machine, and the engine confirms the pause.
 */
const contradictsFault = ({ quantity, ok }: Measure): boolean => ok === false && quantity !== 'beats';
