/** Extracts the failure detectors' verdicts from the journal, with the detection time of each. */
import type { DeathCause } from '#protocol/stream.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';

export type MonitorVerdict = {
  seq: number;
  atMs: number;
  node: string;
  verdict: 'suspect' | 'trusted' | 'dead';
  phi: number | null;
  /** The φ threshold; null if the monitor did not report it. */
  threshold: number | null;
  /** Time from the last heartbeat to the verdict; for `trusted`, how long the node was suspect. */
  tookMs: number | null;
  /** Time from the container's exit to the verdict; null if no exit was observed. */
  afterExitMs: number | null;
  cause: DeathCause | null;
};

/** A container exit counts as the cause of a verdict only if it happened at most this long before the verdict. */
const RELATED_EXIT_MAX_AGE_MS = 60_000;

/** Returns up to `limit` verdicts, newest first. `events` must be ordered oldest first. */
export function verdictsIn(events: readonly JournalEvent[], limit: number): MonitorVerdict[] {
  const suspectSince = new Map<string, number>();
  const exitedAt = new Map<string, number>();
  const declaredDead = new Set<string>();
  const verdicts: MonitorVerdict[] = [];
  for (const { seq, atMs, body } of events) {
    if (body.type === 'node-exited') exitedAt.set(body.node, body.atMs);
    // Once the node is ready again, its previous exit cannot be the cause of a verdict.
    if (body.type === 'node-ready') exitedAt.delete(body.node);
    if (body.type !== 'monitor-event') continue;
    const { event } = body;
    const isBack = event.type === 'member-joined' && declaredDead.delete(event.node);
    if (event.type === 'member-trusted' || isBack) {
      const since = isBack ? undefined : suspectSince.get(event.node);
      suspectSince.delete(event.node);
      const tookMs = since === undefined ? null : atMs - since;
      const emptyFields = { phi: null, threshold: null, afterExitMs: null, cause: null };
      verdicts.push({ seq, atMs, node: event.node, verdict: 'trusted', tookMs, ...emptyFields });
    } else if (event.type === 'member-suspect' || event.type === 'member-dead') {
      const dead = event.type === 'member-dead';
      if (dead) declaredDead.add(event.node);
      else suspectSince.set(event.node, atMs);
      const exit = exitedAt.get(event.node);
      const afterExitMs = exit === undefined ? null : atMs - exit;
      const isExitRelated = afterExitMs !== null && afterExitMs >= 0 && afterExitMs <= RELATED_EXIT_MAX_AGE_MS;
      verdicts.push({
        seq,
        atMs,
        node: event.node,
        verdict: dead ? 'dead' : 'suspect',
        phi: event.phi,
        threshold: event.judged?.threshold ?? null,
        tookMs: event.silentMs,
        afterExitMs: isExitRelated ? afterExitMs : null,
        cause: dead ? event.cause : null,
      });
    }
  }
  return verdicts.slice(-limit).reverse();
}
