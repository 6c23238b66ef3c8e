/** RPC methods for a sandbox's disposable copy of a project. */
import { z } from 'zod';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { CopyPlan } from '#core/compose/sandbox/copy/plan.ts';
import { openProjectInput } from './inputs.ts';
import { call, nothing } from './methods.ts';

const copyRequest = z.strictObject({
  project: openProjectInput,
  /** A running project is copied as it runs. With this, the copy runs the current files instead. */
  update: z.boolean().optional(),
  /** Commands of the host that run in the copy. The first listens on `port`. By default they get the project's folder and Orrery's variables. */
  app: z
    .strictObject({
      commands: z.array(z.string().trim().min(1).max(8_000)).min(1).max(20),
      port: z.int().min(1).max(65_535),
      folder: z.string().exactOptional(),
      env: z.record(z.string(), z.string()).exactOptional(),
    })
    .optional(),
  allowsOutside: z.boolean().optional(),
  /** The other copies of the same run. None of them may be learning. */
  beside: z.array(z.string()).optional(),
  /** The user's consent to the plan's `losses`. */
  acceptsLoss: z.boolean().optional(),
});
export type CopyRequest = z.output<typeof copyRequest>;

/**
 * What leads a script's `docker` commands to the copy: variables, and a folder to put first on PATH. Write the script's
 * process id to `pidFile`, so that it is ended before the original is back.
 */
export type ScriptSettings = { variables: Record<string, string>; commands: string | null; pidFile: string };
export type OpenedCopy = { name: string; plan: CopyPlan; script: ScriptSettings };

export const copyMethods = {
  /** Changes nothing. Throws as `projects.open` does if the project is not found or its files are invalid. */
  'copy.plan': call<CopyPlan>()(copyRequest),
  /**
   * Opens a copy of the project, and resolves when it is ready. The original is suspended only while it is read, and during
   * a `learning.capture`. Throws `sandbox-refused`, `stop-not-accepted`, `sandbox-failed`, `run-in-progress`,
   * `outside-not-blocked`, and the errors of `projects.open`.
   */
  'copy.open': call<OpenedCopy>()(copyRequest),
  /** How many copies like the open one the machine's cores and memory allow. One, if the project cannot be paused. */
  'copy.room': call<number>()(nothing),
  /**
   * Deletes the copy, if there is one, and opens the original if it was open. Resolves with what was checked of the
   * original. Throws `original-not-started`.
   */
  'copy.close': call<ResilienceMessage[]>()(nothing),
};
