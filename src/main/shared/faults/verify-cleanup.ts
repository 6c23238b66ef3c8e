/**
 * Verifies that healed faults have left no paused node or fault rule behind, and records the result. If the checks are
 * inconclusive, the result's `clean` is null and `unknown` gives the reason.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { toOrreryError } from '#protocol/errors.ts';
import type { FaultsHealed } from '#contract/inputs.ts';
import type { Measure } from '#core/shared/faults/fault.ts';
import type { Journal } from '../store/journal.ts';

export type CleanupResult = Omit<FaultsHealed, 'healed' | 'othersOn' | 'down'>;

/**
 * How long a failing cleanup check is retried. Nodes that were declared dead during the fault need time to reconnect
 * (up to 2 s) and rejoin.
 */
const LIMIT_MS = 15_000;
const POLL_MS = 250;

/** Repeats the check until it passes or `limitMs` elapses, and records the result in the journal. */
export async function verifyCleanup(
  journal: Journal,
  check: () => Promise<Measure[]>,
  limitMs = LIMIT_MS,
): Promise<CleanupResult> {
  const result = await checkUntilClean(check, limitMs);
  journal.record({ type: 'faults-proved', ...result });
  return result;
}

async function checkUntilClean(check: () => Promise<Measure[]>, limitMs: number): Promise<CleanupResult> {
  try {
    const giveUpAtMs = performance.now() + limitMs;
    for (;;) {
      const checks = await check();
      const result = evaluate(checks);
      if (result.clean === true || performance.now() >= giveUpAtMs) return result;
      await delay(POLL_MS);
    }
  } catch (error) {
    return { clean: null, unknown: toOrreryError(error).message, checks: [] };
  }
}

/**
 * Combines the checks into a verdict. The system counts as clean only if there was at least one check and all of them
 * passed.
 */
function evaluate(checks: Measure[]): CleanupResult {
  if (checks.some(({ ok }) => ok === false)) return { clean: false, unknown: null, checks };
  const undecided = checks.filter(({ ok }) => ok === null);
  // A check is undecided for one of two reasons: another Orrery process has rules on the node (`other-rules`), or the
  // node's rules could not be read.
  const unreadable = undecided.filter(({ quantity }) => quantity !== 'other-rules');
  const names = (measures: Measure[]) => measures.map(({ subject }) => subject).join(', ');
  const unknown = (reason: string): CleanupResult => ({ clean: null, unknown: reason, checks });
  if (unreadable.length > 0) return unknown(`the rules of ${names(unreadable)} could not be read`);
  if (undecided.length > 0) return unknown(`another Orrery process has faults on ${names(undecided)}`);
  return checks.length === 0 ? unknown('there is no node to check') : { clean: true, unknown: null, checks };
}

/**
 * Compares a node's pause state with the expected one (1 = paused). If the node should be paused but has exited, the
 * result is undecided.
 */
export function measurePauseState(node: string, state: string | undefined, asked: 0 | 1): Measure {
  const found = state === 'paused' ? 1 : 0;
  return {
    subject: node,
    quantity: 'frozen',
    asked,
    found,
    ok: asked === 1 && state === 'exited' ? null : found === asked,
  };
}
