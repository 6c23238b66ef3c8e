/** RPC methods for the calls that leave a project, such as the mail that a repeated write sends. */
import { z } from 'zod';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { call, nothing, stream } from './methods.ts';

/** What to do if a write calls a host outside the project. Without a policy, it is repeated after a warning. */
export const outsidePolicy = z.enum(['ask', 'allow', 'block']);
export type OutsidePolicy = z.output<typeof outsidePolicy>;

const outsideAnswer = z.enum(['allow', 'block', 'cancel']);
export type OutsideAnswer = z.output<typeof outsideAnswer>;

/** Each message names a write, a host, and the number of calls to expect. */
export type OutsideQuestion = { id: number; messages: ResilienceMessage[] };

export const outsideMethods = {
  /** Streams the question for which a run or a learned write waits; null while there is none. */
  'outside.follow': stream<OutsideQuestion | null>()(nothing),
  /** The answer holds until the next run has ended. An answer to an earlier question is ignored. */
  'outside.answer': call<null>()(z.strictObject({ id: z.number(), answer: outsideAnswer })),
  /**
   * Refuses the project's connections to the outside while this stream is open. Yields once that is in force. Throws
   * `no-project` or `outside-not-blocked`.
   */
  'outside.block': stream<null>()(nothing),
};
