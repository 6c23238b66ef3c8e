/** Renews the login of learned requests between trials, so that neither disturbs the other. Pure. */
import { lostLoginsOf } from '../claims/no-recovery.ts';
import type { Normal } from '../facts/normal.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Procedure, Run } from './run.ts';

const LATELY_MS = 5_000;
/** A slow application needs this long to show that the new login works. */
const CONFIRMED_WITHIN_MS = 30_000;

/** Names the requests that have been logged out since `sinceMs`; null if there are none. A session can expire under any fault. */
export const loggedOut = ({ timeline, nowMs }: Run, normal: Normal, sinceMs: number): ResilienceMessage | null =>
  lostLoginsOf(
    { timeline, normal, fault: 'restarted' },
    { startMs: Math.max(sinceMs, nowMs - LATELY_MS), endMs: nowMs },
  );

/** Returns the requests that are logged out even so, or null. */
export function* renewLogin(run: Run, normal: Normal): Procedure<ResilienceMessage | null> {
  const before = loggedOut(run, normal, 0);
  if ((yield* run.perform({ type: 'renew-login' })) !== null) return before;
  const renewedMs = run.nowMs;
  yield* run.wait(LATELY_MS);
  yield* run.until(() => loggedOut(run, normal, renewedMs) === null, CONFIRMED_WITHIN_MS);
  const after = loggedOut(run, normal, renewedMs);
  const note = message('resilience.learn.renewed');
  if (after === null && !run.assessment.notes.some(({ text }) => text === note.text))
    run.record({ type: 'note', note });
  return after;
}
