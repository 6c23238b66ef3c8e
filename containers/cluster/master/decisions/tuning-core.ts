/** Changes settings while the master runs: failure detector, balancer, line mode and fruit orders. */
import { adoptDetector } from '../../membership/membership.ts';
import type { OrderSettings } from '../../../shared/protocol/external.ts';
import type { MasterEventOf } from './core-types.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import type { MasterOutbox } from './outbox.ts';
import { applyEntry } from '../queue/queue-replay.ts';
import type { Tuning } from '../queue/settings.ts';
import { requeueFromWorker } from '../queue/task-queue.ts';

/** Applies settings immediately and responds once the change is durable. */
export function tune(out: MasterOutbox, request: number, tuning: Partial<Tuning>): void {
  applyTuning(out, tuning);
  out.respond(request, { kind: 'set' });
}

export function applyTuning(out: MasterOutbox, tuning: Partial<Tuning>): void {
  const { state } = out;
  const entry: MasterLogEntry = { e: 'tuned', tuning };
  state.settings = { ...state.settings, ...tuning };
  applyEntry(state.queue, entry);
  out.persist([entry]);
}

/** Changes the failure detector's parameters. Workers learn a new interval from the reply to their next heartbeat. */
export function onSetDetector(out: MasterOutbox, { request, change }: MasterEventOf<'set-detector'>): void {
  const { settings, membership } = out.state;
  const phi = { ...settings.phi, ...change };
  adoptDetector(membership.members, { before: settings.phi, after: phi }, out.nowMs);
  tune(out, request, { phi });
}

/** Changes the balancer's settings. Requests in per-worker queues are reassigned under the new policy. */
export function onSetBalancer(out: MasterOutbox, { request, change }: MasterEventOf<'set-balancer'>): void {
  const { queue, settings } = out.state;
  for (const node of queue.workerQueues.workers()) requeueFromWorker(queue, node);
  tune(out, request, { balancer: { ...settings.balancer, ...change } });
}

export function onSetLines(out: MasterOutbox, { request, change }: MasterEventOf<'set-lines'>): void {
  tune(out, request, { lineMode: { ...out.state.settings.lineMode, ...change } });
}

export function onSetOrders(out: MasterOutbox, { request, change }: MasterEventOf<'set-orders'>): void {
  const orders: OrderSettings = { ...out.state.settings.orders, ...change };
  if (orders.secondsMin <= orders.secondsMax) tune(out, request, { orders });
  else out.reject(request, 'bad-request', { reason: 'secondsMin must not be above secondsMax' });
}
