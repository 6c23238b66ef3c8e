import type { WebhookRow } from '../../master/queue/external-row.ts';

/** The master's in-memory state for one registered webhook worker: its health checks, backoff and scheduling times. */
export class Webhook implements WebhookRow {
  readonly node: string;
  readonly url: string;
  readonly registeredAtMs: number;
  /** When this master process learned of the worker: at registration, or at startup for a restored worker. */
  readonly knownSinceMs: number;
  /** True while a health check is in flight. */
  checking = false;
  nextCheckMs: number;
  /** Time of the last successful health check. */
  lastSeenMs: number;
  /** When a heartbeat was last published for this worker; null before the first. */
  beatAtMs: number | null = null;
  /**
   * True once the worker has included its assigned id in a health check response. A later response without the id means
   * that the worker was restarted.
   */
  knowsId: boolean;
  busy = false;
  /** Number of consecutive health checks in which the worker reported being idle although it holds a lease. */
  idleChecks = 0;
  /** The worker gets no task before this time. Set after it rejects a task (backoff) or sends a result (cooldown). */
  restUntilMs = 0;
  /** When the worker was last given a task. The free worker that has waited longest gets the next task. */
  servedAtMs = 0;
  /** Number of consecutive tasks that the worker failed to accept. It determines the backoff. */
  rejectedTasks = 0;
  /** When the worker will be removed unless it recovers. Set by a failed health check; null while it is healthy. */
  forgetAtMs: number | null = null;

  constructor({ node, url, registeredAtMs, knowsId = false }: WebhookRow, nowMs: number) {
    this.node = node;
    this.url = url;
    this.registeredAtMs = registeredAtMs;
    this.knowsId = knowsId;
    this.knownSinceMs = nowMs;
    this.nextCheckMs = nowMs;
    this.lastSeenMs = nowMs;
  }
}
