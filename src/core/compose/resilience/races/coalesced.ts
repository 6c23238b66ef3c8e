/** Tells a debounced job from a lost update, where the simultaneous writes of the learning moved a number too little. Pure. */
import type { Ledger, Period } from '../audit/ledger.ts';
import { mayWrite } from '../facts/writes.ts';
import type { Timeline } from '../recording/timeline.ts';
import { isOnPlace, type Target } from './targets.ts';

/** Whether the number moved equally for each call that wrote it, so that no call overwrote another. */
export function isCoalesced({ destination, usage }: Target, own: number, ledger: Ledger, timeline: Timeline): boolean {
  if (!destination.isContended) return false;
  const movementPerCall = (burst: Period): number => {
    const range = { startMs: Math.min(...burst.writes.map(({ startMs }) => startMs)), endMs: burst.endMs };
    const calls = timeline.calls(usage, range).filter((call) => mayWrite(call) && isOnPlace(call, destination.place));
    return (ledger.movement(destination.key, burst) ?? NaN) / calls.length;
  };
  const bursts = ledger.periods.slice(1).filter(({ writes }) => writes[0]?.own === own);
  const [first = NaN, ...others] = bursts.map(movementPerCall);
  return Number.isFinite(first) && others.every((other) => other === first);
}
