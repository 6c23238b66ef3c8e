/** Detects a health check that passes while most requests to its service fail. Pure. */
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import { exceeds, TOLERANCES } from '../statistics.ts';
import type { Finding } from './check.ts';
import { elapsedMs, startedIn, startedMs, isInFlightAt, type Evidence } from './evidence.ts';
import { message } from './messages.ts';

const MIN_REQUESTS = 3;
/**
 * A passing health check is misleading if more than this fraction of the service's requests fail or hang. The limit is
 * below 1 because some requests do not need the callee.
 */
const MAX_FAILURE_RATIO = 0.5;
/**
 * Only requests that start within this time before the fault ends are counted, because that is when the health check
 * runs. Earlier requests may still have been served from a cache.
 */
const FINAL_WINDOW_MS = 3_000;

export function findMisleadingHealthCheck(evidence: Evidence): Finding[] {
  const { edge, healthChecks } = evidence;
  if (healthChecks?.get(edge.from) !== true || !isCallerFailing(evidence)) return [];
  return [{ kind: 'health-check-lies', description: message('resilience.weak.health-check-lies', edge) }];
}

/** Whether most requests to the caller fail or hang at the end of the fault. */
export function isCallerFailing({ edge, during, requests }: Evidence): boolean {
  const inbound = startedIn(requests, during)
    .filter(({ to }) => to === edge.from)
    .toSorted((a, b) => startedMs(a) - startedMs(b));
  const last = inbound.filter((request) => startedMs(request) >= during.endMs - FINAL_WINDOW_MS);
  const sample = last.length < MIN_REQUESTS ? inbound.slice(-MIN_REQUESTS) : last;
  const isOpen = (request: ObservedRequest): boolean => isInFlightAt(request, during.endMs);
  const longestMs = (some: readonly ObservedRequest[]): number =>
    some.reduce((ms, request) => Math.max(ms, elapsedMs(request, during.endMs)), 0);
  const served = inbound.filter((request) => !isOpen(request) && !hasFailed(request));
  // A caller that falls back after a timeout always has requests in flight. It hangs only if one of them has waited
  // clearly longer than any request that succeeded.
  const isHanging = exceeds(longestMs(inbound.filter(isOpen)), longestMs(served), TOLERANCES.noticeable);
  const unserved = sample.filter((request) => hasFailed(request) || (isHanging && isOpen(request)));
  return sample.length >= MIN_REQUESTS && unserved.length > sample.length * MAX_FAILURE_RATIO;
}
