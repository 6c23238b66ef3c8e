/**
 * Uses the journal and the latency history to reconstruct the chart's points for the time before this window opened.
 */
import type { MemberHealth } from '#protocol/stream.ts';
import { healthIn } from '#core/shared/state/reduce-node.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import type { LatencyHistory } from '#core/shared/latency/latency-history.ts';
import type { ElasticPoint } from '../../shared/stores/elastic-store.ts';

/** `out` means that the worker is suspect, draining or gone. The chart does not count such workers. */
type WorkerPhase = 'starting' | 'active' | 'standby' | 'out';

const PHASE_BY_HEALTH: Record<MemberHealth, WorkerPhase> = {
  joining: 'starting',
  ready: 'active',
  standby: 'standby',
  suspect: 'out',
  draining: 'out',
  left: 'out',
  dead: 'out',
};

/** Replays journal events to track each worker's phase. */
class WorkerHistory {
  readonly #workers = new Map<string, WorkerPhase>();
  /** Worker count that the latest scaling decision asked for; null while the autoscaler is off. */
  #desired: number | null = null;
  isRunning = false;

  apply(body: JournalBody): void {
    switch (body.type) {
      case 'cluster-starting':
        if (!body.adopted) this.#reset();
        this.isRunning = true;
        return;
      case 'cluster-stopped':
        return this.#reset();
      case 'node-wanted':
      case 'node-launched':
        if (body.role === 'worker') this.#workers.set(body.node, 'starting');
        return;
      case 'node-exited':
      case 'node-removed':
        return this.#setPhase(body.node, 'out');
      case 'monitor-picture':
        for (const { node, health } of body.members) this.#setPhase(node, PHASE_BY_HEALTH[health]);
        return;
      case 'monitor-event': {
        const { event } = body;
        const change = healthIn(event);
        if (change !== null) return this.#setPhase(change.node, PHASE_BY_HEALTH[change.health]);
        if (event.type === 'scaling-decided') this.#desired = event.decision.to;
        else if (event.type === 'autoscaler-set') this.#desired = event.settings.enabled ? this.#desired : null;
        return;
      }
      default:
    }
  }

  at(atMs: number, latency: { ratePerS: number; p95Ms: number | null } | undefined): ElasticPoint {
    const counts = { active: 0, standby: 0, starting: 0, out: 0 };
    for (const phase of this.#workers.values()) counts[phase] += 1;
    const { active, standby, starting } = counts;
    const { ratePerS = 0, p95Ms = null } = latency ?? {};
    return { atMs, active, standby, starting, desired: this.#desired, ratePerS, p95Ms };
  }

  #setPhase(node: string, phase: WorkerPhase): void {
    if (this.#workers.has(node)) this.#workers.set(node, phase);
  }

  #reset(): void {
    this.#workers.clear();
    this.#desired = null;
    this.isRunning = false;
  }
}

/** One point per second in [fromMs, toMs) while a cluster was running. `events` must be oldest first. */
export function pastPoints(
  events: readonly JournalEvent[],
  latency: Pick<LatencyHistory, 'stepMs' | 'points'> | undefined,
  { fromMs, toMs }: { fromMs: number; toMs: number },
): ElasticPoint[] {
  const stepMs = latency?.stepMs ?? 1;
  const measured = new Map(
    latency?.points.map(({ atMs, count, values }) => [
      Math.floor(atMs / stepMs),
      { ratePerS: (count * 1_000) / stepMs, p95Ms: values[0] ?? null },
    ]),
  );
  const history = new WorkerHistory();
  const points: ElasticPoint[] = [];
  let eventIndex = 0;
  for (let atMs = fromMs; atMs < toMs; atMs += 1_000) {
    for (let event = events[eventIndex]; event !== undefined && event.atMs <= atMs; event = events[++eventIndex]) {
      history.apply(event.body);
    }
    if (history.isRunning) points.push(history.at(atMs, measured.get(Math.floor(atMs / stepMs))));
  }
  return points;
}
