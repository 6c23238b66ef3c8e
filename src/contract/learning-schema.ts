/** RPC methods for learning requests. Headers and bodies stay in the panel: clients get only masked labels. */
import { z } from 'zod';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { call, nothing, stream } from './methods.ts';
import { outsidePolicy } from './outside-schema.ts';
import { resilienceStart } from './resilience-schema.ts';

export type LearnedRequest = {
  /** Identifies it from run to run, such as `POST web:8000/orders/*`. */
  label: string;
  /** Whether it is repeated only on a copy. That includes a GET that was seen to store something. */
  isWrite: boolean;
  isChosen: boolean;
  /** Whether the application rejected a copy. It then cannot be chosen. */
  isRejected: boolean;
  /** The `connectionKey` of each connection that it reached, also while requests are being captured. */
  connections: string[];
  /** What it reaches and changes, where its mark was found, or why it was rejected. */
  said: ResilienceMessage[];
};

export type LearningState = {
  phase: 'idle' | 'capturing' | 'trying';
  /** The URLs at which requests are captured. */
  addresses: string[];
  requests: LearnedRequest[];
  notes: ResilienceMessage[];
  /** Whether a copy has the original's ports for a user who clicks. */
  hasPorts: boolean;
  /** The URLs that have come to lead to the original again without the user's `learning.acknowledge`. */
  returned: string[];
  /** Set while a run waits for `learning.renew`. */
  needsLogin: boolean;
  /** Counts those waits, because a stream may skip the state between two. */
  renewals: number;
};

const label = z.string().min(1).max(500);

export const learningMethods = {
  /**
   * Captures whole requests on the project's published ports, until this stream closes or the capture is used. Yields once,
   * when the capture has begun. Throws `no-project`, `project-unwell`, `run-in-progress`.
   * A copy has the original's ports meanwhile. With `hasCommand`, the stream fails with `sandbox-refused` if any program
   * but the copy's script uses them.
   */
  'learning.capture': stream<LearningState>()(z.strictObject({ hasCommand: z.boolean() }).optional()),
  /** As `learning.capture`, but the capture outlasts the caller, as a window that is reloaded. Resolves when it has begun. */
  'learning.start': call<LearningState>()(nothing),
  /** The user knows that the ports go back to the original, or have done so. */
  'learning.acknowledge': call<null>()(nothing),
  /** Ends the capture. */
  'learning.end': call<LearningState>()(nothing),
  /** Ends the capture, tries the reads, and chooses those that reach the most. `preferred` are a baseline's requests. */
  'learning.propose': call<LearningState>()(
    z.strictObject({ preferred: z.array(z.string()).max(500).default([]), rate: resilienceStart.shape.rate }),
  ),
  /**
   * Copies of a chosen write, and of those `steps` that it needs, are sent at once, to find a field for the
   * mark. Throws `bad-usage`, as for a write unless a copy is open.
   */
  'learning.choose': call<LearningState>()(
    z.strictObject({
      label,
      isChosen: z.boolean(),
      steps: z.array(label).max(500).optional(),
      ...resilienceStart.pick({ rate: true }).shape,
      outside: outsidePolicy.optional(),
    }),
  ),
  /** Ends the capture, and gives the waiting run its credentials; or ends that run's checks. */
  'learning.renew': call<null>()(z.strictObject({ hasLoggedIn: z.boolean() })),
  'learning.forget': call<null>()(nothing),
  'learning.follow': stream<LearningState>()(nothing),
} as const;
