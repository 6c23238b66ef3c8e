/**
 * Contents of every node's heartbeat. To add a metric, also measure it in containers/cluster/kit/heartbeat-sender.ts.
 * It then reaches the Orrery app with each `Beat`.
 */
import { z } from 'zod';

const count = z.number().min(0);

export const heartbeat = z.object({
  incarnation: z.number(),
  /** Sequence number within the incarnation, from 1. */
  seq: z.number().int().min(1),
  /** Requests or tasks in progress. */
  inFlight: z.number().int().min(0),
  eventLoopLagMs: count,
  rssBytes: count,
});
export type Heartbeat = z.infer<typeof heartbeat>;

/** Process metrics in a heartbeat: event-loop lag and resident memory. External programs do not report them. */
export type Vitals = Omit<Heartbeat, 'incarnation' | 'seq' | 'inFlight'>;
