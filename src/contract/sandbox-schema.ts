/** RPC methods for the writes of a disposable copy. `resilience.start` with `sandbox` tests them. */
import { call, nothing, stream } from './methods.ts';
import { resilienceStart } from './resilience-schema.ts';

/** `changed` names the tables, such as `db: orders`. */
export type SeenWrite = { label: string; changed: string[] };

export const sandboxMethods = {
  /**
   * Starts to track the stores of the open copy, and forgets earlier writes. During a `learning.capture`, writes then
   * enter one at a time, and the state before each is saved. Throws `bad-usage` unless a copy is open.
   */
  'sandbox.prepare': call<null>()(resilienceStart.pick({ storeLogin: true })),
  'sandbox.follow': stream<SeenWrite[]>()(nothing),
};
