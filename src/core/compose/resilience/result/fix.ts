import type { ServiceEdge } from '../edge.ts';
import type { ResilienceMessage } from '../message.ts';
import type { AnyFault } from '../recording/events.ts';

/** A weak spot that is gone. `now` is what the check says instead. A sandbox's write takes the place of a service. */
export type Fix = { edge: ServiceEdge; fault: AnyFault; was: ResilienceMessage; now: ResilienceMessage };
/** A weak spot that was neither seen again nor shown to be gone. */
export type Unconfirmed = Omit<Fix, 'now'> & { reason: ResilienceMessage };
