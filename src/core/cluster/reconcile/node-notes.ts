/** The supervisor's per-node bookkeeping: the inputs of the reconciler that are not in the cluster snapshot. */

export type NodeNotes = {
  /** Whether an action on the node's container is in progress. */
  busy: boolean;
  /** Consecutive launches that failed or crashed. */
  failures: number;
  failedAtMs: number | null;
  exitedAtMs: number | null;
  /** Number of consecutive actions, other than launches, that the engine rejected. */
  rejectedActions: number;
  /** No action on the container starts before this time. */
  notBeforeMs: number | null;
  /** When the drain request was first sent, and when to repeat it; null if none was sent. */
  drain: { firstRequestedAtMs: number; retryAtMs: number } | null;
  notReadyReported: boolean;
  /**
   * Whether the master or headnode has been sent the node's latest start or exit. `notifying` is true while that
   * request is in flight.
   */
  notified: boolean;
  notifying: boolean;
};

export const NO_NOTES: NodeNotes = {
  busy: false,
  failures: 0,
  failedAtMs: null,
  exitedAtMs: null,
  rejectedActions: 0,
  notBeforeMs: null,
  drain: null,
  notReadyReported: false,
  notified: true,
  notifying: false,
};

export type SupervisorEvent =
  | 'action-begun'
  /** Sent after every action, whether it succeeded or was rejected. */
  | 'action-over'
  | 'action-done'
  | 'action-refused'
  | 'launching'
  | 'launch-failed'
  /** The engine accepted a kill or stop; it reports the exit later. */
  | 'end-sent'
  | 'drain-sent'
  | 'drain-refused'
  | 'started'
  | 'ready'
  | 'not-ready-reported'
  | 'respawn-requested'
  /**
   * The node's monitor (master or headnode) has connected. It may have missed an exit meanwhile, so it is notified
   * again.
   */
  | 'monitor-connected'
  | 'notification-begun'
  | 'notification-over'
  | { exited: { wasRequested: boolean; livedMs: number } };

const RETRY_MS = 1_000;
/** Maximum backoff after the engine rejects an action. The backoff doubles with each consecutive rejection. */
const RETRY_MAX_MS = 30_000;
/**
 * After the master or headnode accepts a drain request, it has this long to report the node as draining. Otherwise the
 * request is sent again.
 */
const DRAIN_SEEN_MS = 5_000;
/** After this uptime, earlier failures no longer count towards the backoff. */
const STABLE_MS = 60_000;

export function updateNotes(notes: NodeNotes, event: SupervisorEvent, nowMs: number): NodeNotes {
  return { ...notes, ...changeOf(notes, event, nowMs) };
}

function changeOf(notes: NodeNotes, event: SupervisorEvent, nowMs: number): Partial<NodeNotes> {
  if (typeof event === 'object') {
    const failures = failuresAfterExit(notes.failures, event.exited.wasRequested, event.exited.livedMs);
    return { failures, exitedAtMs: nowMs, notBeforeMs: null, notified: false };
  }
  switch (event) {
    case 'action-begun':
      return { busy: true, notBeforeMs: null };
    case 'action-over':
      return { busy: false };
    case 'action-done':
      return { rejectedActions: 0 };
    case 'action-refused': {
      const waitMs = Math.min(RETRY_MAX_MS, RETRY_MS * 2 ** notes.rejectedActions);
      return { rejectedActions: notes.rejectedActions + 1, notBeforeMs: nowMs + waitMs };
    }
    case 'launching':
      return { drain: null, notReadyReported: false, notified: true, exitedAtMs: null };
    case 'launch-failed':
      return { failures: notes.failures + 1, failedAtMs: nowMs };
    // Allow time for the exit to be reported before the kill or stop is repeated.
    case 'end-sent':
      return notes.exitedAtMs === null ? { notBeforeMs: nowMs + RETRY_MS } : {};
    case 'drain-sent':
    case 'drain-refused': {
      const waitMs = event === 'drain-sent' ? DRAIN_SEEN_MS : RETRY_MS;
      return { drain: { firstRequestedAtMs: notes.drain?.firstRequestedAtMs ?? nowMs, retryAtMs: nowMs + waitMs } };
    }
    case 'started':
    case 'monitor-connected':
      return { notified: false };
    case 'ready':
      return { failedAtMs: null };
    case 'not-ready-reported':
      return { notReadyReported: true };
    case 'respawn-requested':
      return { failures: 0, failedAtMs: null, notBeforeMs: null };
    case 'notification-begun':
      return { notified: true, notifying: true };
    case 'notification-over':
      return { notifying: false };
  }
}

/**
 * The count of consecutive failures after an exit. A requested exit resets it to 0, and a long uptime resets it to 1.
 */
function failuresAfterExit(before: number, wasRequested: boolean, livedMs: number): number {
  if (wasRequested) return 0;
  return livedMs >= STABLE_MS ? 1 : before + 1;
}
