/** Retries that make an outage worse. Pure. */
import { hasFailed, type ProjectRequest } from '../compose/requests.ts';
import type { Weakness } from './cell.ts';
import { askedIn, askedMs, endedMs, isOn, openIn, waitedMs, type Evidence, type Span } from './evidence.ts';
import type { Patience } from './patience.ts';
import { say } from './sentences.ts';

/** Clients that limit their attempts stop at this number, or earlier. */
const ATTEMPTS_MAX = 5;
/** Without a pause of at least this, a service that starts again is flooded. */
const PAUSE_MIN_MS = 100;
/** A busy machine adds to the time between two attempts, but not to every one of them. */
const PAUSE_BUSY_MS = 250;
const PAUSE_ONCE_MS = 50;
/** Compared with its usual rate, for callers that nobody asks. */
const RATE_FACTOR_MAX = 1.5;
/** First parts of a fault. A storm shows best early, before it has used up the caller's processor. */
const BEGINNINGS = [1 / 16, 1 / 8, 1 / 4, 1 / 2, 1];

export function stormOf(evidence: Evidence, { attempts, pauseMs, perS }: Patience): Weakness[] {
  const { edge } = evidence;
  const isStorm =
    attempts === null
      ? isRestless(evidence, perS)
      : attempts > ATTEMPTS_MAX && (pauseMs ?? 0) < PAUSE_MIN_MS && !hasTimeToPause(evidence);
  if (!isStorm) return [];
  return [{ kind: 'retry-storm', said: say('resilience.weak.retry-storm', { ...edge, perS: Math.round(perS) }) }];
}

/**
 * Whether the caller holds its own requests long enough to pause before each retry. The gaps between attempts do not tell:
 * ten requests that each pause for 500 ms make an attempt every 50 ms.
 */
function hasTimeToPause({ edge, before, during, requests }: Evidence): boolean {
  const own = requests.filter((request) => isOn(edge, request));
  const above = requests.filter(({ to }) => to === edge.from);
  const callsEach = askedIn(own, before).length / askedIn(above, before).length;
  const workingMs = (span: Span): number => openMs(above, span) - openMs(own, span);
  const usualShare = workingMs(before) / (before.endMs - before.startMs);
  return BEGINNINGS.every((share) => {
    const lengthMs = share * (during.endMs - during.startMs);
    const span = { startMs: during.startMs, endMs: during.startMs + lengthMs };
    const retries = askedIn(own, span).length - callsEach * askedIn(above, span).length;
    return retries <= ATTEMPTS_MAX || (workingMs(span) - usualShare * lengthMs) / retries >= PAUSE_MIN_MS;
  });
}

/** Sum of the times for which requests were open within a span. */
const openMs = (requests: readonly ProjectRequest[], span: Span): number =>
  openIn(requests, span).reduce((sum, one) => sum + waitedMs(one, span.endMs) - waitedMs(one, span.startMs), 0);

/** Whether a caller that nobody asks goes on trying, sooner after each failure than it usually asks at all. */
function isRestless({ edge, before, during, requests }: Evidence, perS: number): boolean {
  const usualPerS =
    (askedIn(requests, before).filter((request) => isOn(edge, request)).length * 1_000) /
    Math.max(1, before.endMs - before.startMs);
  if (perS <= RATE_FACTOR_MAX * usualPerS) return false;
  const limitMs = Math.min(PAUSE_BUSY_MS, 500 / Math.max(1, usualPerS));
  const own = askedIn(requests, during)
    .filter((request) => isOn(edge, request))
    .toSorted((a, b) => a.askedUs - b.askedUs);
  let row = 0;
  let shortestMs = Infinity;
  for (const [index, request] of own.entries()) {
    const before = own[index - 1];
    const pauseMs = before === undefined || !hasFailed(before) ? Infinity : askedMs(request) - (endedMs(before) ?? 0);
    row = pauseMs < limitMs ? row + 1 : 0;
    shortestMs = row === 0 ? Infinity : Math.min(shortestMs, pauseMs);
    if (row > ATTEMPTS_MAX && shortestMs < PAUSE_ONCE_MS) return true;
  }
  return false;
}
