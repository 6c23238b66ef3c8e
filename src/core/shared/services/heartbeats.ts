/** Tracks heartbeats between a project's containers, and emits events when they stop or resume. */
import type { TapBeat, TapFlow, TapReport } from '#protocol/tap.ts';
import type { JournalBody } from '../state/journal.ts';

/** The state of a connection's heartbeats. Packet capture recognises them as small messages at a regular interval. */
export type Heartbeats = {
  /** Which end of the connection sends the heartbeats. */
  from: TapBeat['from'];
  everyMs: number;
  silentMs: number;
  /** Several consecutive heartbeats were missed. */
  isMissing: boolean;
};

/** The heartbeats seen on a connection. `lastMs` is the time of the latest one, on the main process's clock. */
export type ObservedHeartbeats = Pick<Heartbeats, 'from' | 'everyMs'> & { lastMs: number };

const MISSED_MAX = 3;
/** Allowance for reporting delay. The packet capture sidecar reports a quiet connection only once per second. */
const REPORT_LAG_MS = 1_500;

/**
 * Updates the observed heartbeats from a tap's report. If `beat` is null, nothing changes. If it is `work` (ordinary
 * requests) or `relayed` (requests that the caller only forwards), the connection has no heartbeats.
 */
export function heartbeatsAfter(
  before: ObservedHeartbeats | null,
  beat: TapFlow['beat'],
  { atMs }: TapReport,
  nowMs: number,
): ObservedHeartbeats | null {
  if (beat === null) return before;
  if (beat === 'work' || beat === 'relayed') return null;
  return { from: beat.from, everyMs: beat.intervalMs, lastMs: nowMs - Math.max(0, atMs - beat.lastSeenMs) };
}

export function heartbeatsAt({ from, everyMs, lastMs }: ObservedHeartbeats, nowMs: number): Heartbeats {
  const silentMs = Math.max(0, nowMs - lastMs);
  return { from, everyMs, silentMs, isMissing: silentMs > everyMs * MISSED_MAX + REPORT_LAG_MS };
}

type MonitoredConnection = { from: string; to: string; port: number; heartbeats: Heartbeats | null };

/**
 * Emits an event for each connection whose heartbeats have stopped or resumed.
 * @param missing connections whose heartbeats were missing before
 * @returns the connections whose heartbeats are missing now, and the events to record
 */
export function heartbeatEvents(
  missing: ReadonlySet<string>,
  connections: readonly MonitoredConnection[],
): { missing: Set<string>; events: JournalBody[] } {
  const missingNow = new Set<string>();
  const events: JournalBody[] = [];
  for (const { from, to, port, heartbeats } of connections) {
    if (heartbeats === null) continue;
    const { isMissing, everyMs, silentMs } = heartbeats;
    const key = `${from}→${to}:${port}`;
    if (isMissing) missingNow.add(key);
    if (isMissing === missing.has(key)) continue;
    const [node, receiver] = heartbeats.from === 'caller' ? [from, to] : [to, from];
    events.push({ type: 'service-heartbeats', node, to: receiver, everyMs, silentMs, missing: isMissing });
  }
  return { missing: missingNow, events };
}
