/** RPC methods for the writes of a disposable copy. `resilience.start` with `sandbox` tests them. */
import { z } from 'zod';
import { call, nothing, stream } from './methods.ts';
import { resilienceStart } from './resilience-schema.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';

/** `changed` names the tables, such as `db: orders`. */
export type SeenWrite = { label: string; changed: string[] };

/** A shell script that has failed on the copy, and passed there without its fault; or why there is none. */
export type Reproduction = { script: string } | { reason: ResilienceMessage };

export const sandboxMethods = {
  /**
   * Starts to track the stores of the open copy, and forgets earlier writes. During a `learning.capture`, writes then
   * enter one at a time, and the state before each is saved. With `hasCommand`, what changes in a
   * mounted folder of the host reaches the copy until the run begins. Throws `bad-usage` unless a copy is open.
   */
  'sandbox.prepare': call<null>()(
    resilienceStart.pick({ storeLogin: true }).extend({ hasCommand: z.boolean().optional() }),
  ),
  /** For a finding of the last run on the open copy, by its key. Takes some seconds. Throws `run-in-progress`. */
  'sandbox.reproduce': call<Reproduction>()(z.strictObject({ key: z.string().max(20_000) })),
  'sandbox.follow': stream<SeenWrite[]>()(nothing),
};
