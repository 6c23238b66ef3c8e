/**
 * Helpers that build the results of the machine checks of `orrery doctor`. `ok` is true, false, or `unknown` if the
 * check could not decide; `found` is what it observed, and `fix` is the remedy.
 */
import type { Finding, MachineCheck } from '#core/shared/doctor/findings.ts';

export type CheckOutcome = Omit<MachineCheck, 'id'>;

/** Builds the result of a check that passed or failed, according to `ok`. `fix` is included only if it failed. */
export const finding = (ok: boolean, found: Finding, fix: Finding): CheckOutcome => ({
  ok,
  found,
  fix: ok ? null : fix,
});
export const passed = (found: Finding): CheckOutcome => ({ ok: true, found, fix: null });
export const unknown = (found: Finding): CheckOutcome => ({ ok: 'unknown', found, fix: null });
