/** Counters since the master started. Invariant: sent = ok + failed + in flight. */
import type { EdgeCount } from '../../../shared/protocol/stream.ts';

export const CLIENT = 'client';

export class Counters {
  /** Task counts for each edge of the cluster graph, keyed by worker name. All clients share the key `client`. */
  edges = new Map<string, { sent: number; ok: number; failed: number }>();
  accepted = 0;
  done = 0;
  failed = 0;
  /** Tasks of the fruit-salad course that were handed over to a student's own master. */
  handedOver = 0;
  /** Number of attempts that ended with the task being requeued for a retry. */
  retried = 0;
  leasesLost = 0;
  staleResults = 0;
  heartbeats = 0;
  /** Requests shed because of overload, on arrival or at dequeue. */
  shed = 0;
  requestRetries = 0;
  deadlineMissed = 0;
  ejections = 0;

  /** Counts a submitted or redriven task. */
  accept(): void {
    this.accepted++;
    this.count(CLIENT, 'sent');
  }

  count(peer: string, counter: 'sent' | 'ok' | 'failed'): void {
    let edge = this.edges.get(peer);
    if (edge === undefined) {
      edge = { sent: 0, ok: 0, failed: 0 };
      this.edges.set(peer, edge);
    }
    edge[counter]++;
  }
}

/**
 * Returns the counts for each edge of the cluster graph: from the clients to the master, and from there to each worker.
 */
export function edgeCounts({ edges }: Counters, master: string): EdgeCount[] {
  return [...edges].map(([peer, edge]) => ({
    from: peer === CLIENT ? CLIENT : master,
    to: peer === CLIENT ? master : peer,
    ...edge,
    inFlight: edge.sent - edge.ok - edge.failed,
  }));
}
