/**
 * Outlier ejection: a per-worker circuit breaker, as in Envoy, but with shorter times because these workers recover in
 * seconds. A worker gets no tasks for a while after `settings.ejectAfterErrors` consecutive errors, and for longer on
 * each repeat. At most half of the workers are ejected, and never the last one: if more than half fail, the cause lies
 * elsewhere.
 */
import { acceptsTasks, type WorkerMember, type Members } from '../workers/worker-member.ts';
import type { WorkerRecord } from '../workers/worker-record.ts';

const EJECTION_MS = 5_000;
const EJECTED_RATIO_MAX = 0.5;
/**
 * Panic threshold: below this fraction of healthy workers, ejections are ignored because the rest could not take the
 * load.
 */
const PANIC_THRESHOLD = 0.5;
/** A worker's ejection count decreases by one for each period of this length without an ejection. */
const EJECTION_DECAY_MS = 10_000;

export function isEjected({ ejectedUntilMs }: WorkerRecord, nowMs: number): boolean {
  return ejectedUntilMs > nowMs;
}

/**
 * Records a lost task or a worker-side failure. Returns the duration in ms of the resulting ejection, or 0 if there is
 * none.
 */
export function recordWorkerError(
  members: Members,
  member: WorkerMember,
  nowMs: number,
  ejectAfterErrors: number,
): number {
  const { record } = member;
  record.consecutiveErrors++;
  if (record.consecutiveErrors < ejectAfterErrors || isEjected(record, nowMs)) return 0;
  if (!mayEject(members, member, nowMs)) return 0;
  const decayed = Math.floor(Math.max(0, nowMs - record.ejectedUntilMs) / EJECTION_DECAY_MS);
  record.ejections = Math.max(0, record.ejections - decayed) + 1;
  const forMs = EJECTION_MS * record.ejections;
  record.ejectedUntilMs = nowMs + forMs;
  record.consecutiveErrors = 0;
  // When the ejection ends, the worker's load ramps up again like that of a new worker.
  record.slowStartFromMs = record.ejectedUntilMs;
  return forMs;
}

function mayEject(members: Members, member: WorkerMember, nowMs: number): boolean {
  if (!acceptsTasks(member)) return false;
  let available = 0;
  // Starts at 1 to include `member` itself.
  let ejected = 1;
  for (const other of members.values()) {
    if (!acceptsTasks(other)) continue;
    available++;
    if (isEjected(other.record, nowMs)) ejected++;
  }
  return ejected < available && ejected <= available * EJECTED_RATIO_MAX;
}

/** True when so few workers are healthy that ejections are ignored. */
export function isPanic(members: Members, nowMs: number): boolean {
  let present = 0;
  let healthy = 0;
  for (const member of members.values()) {
    if (member.health !== 'ready' && member.health !== 'suspect') continue;
    present++;
    if (acceptsTasks(member) && !isEjected(member.record, nowMs)) healthy++;
  }
  return healthy < present * PANIC_THRESHOLD;
}
