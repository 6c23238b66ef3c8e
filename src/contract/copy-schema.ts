/** RPC methods for the disposable copy that takes a project's place in a sandbox. */
import { z } from 'zod';
import type { CopyPlan } from '#core/compose/sandbox/copy/plan.ts';
import { openProjectInput } from './inputs.ts';
import { call, nothing } from './methods.ts';

/** A running project is copied as it runs. With `update`, the copy runs the current files instead. */
const copyRequest = z.strictObject({ project: openProjectInput, update: z.boolean().optional() });
export type CopyRequest = z.output<typeof copyRequest>;

/** What leads a script's `docker` commands to the copy: variables, and a folder to put first on PATH. */
export type ScriptSettings = { variables: Record<string, string>; commands: string | null };
export type OpenedCopy = { plan: CopyPlan; script: ScriptSettings };

export const copyMethods = {
  /** Changes nothing. Throws as `projects.open` does if the project is not found or its files are invalid. */
  'copy.plan': call<CopyPlan>()(copyRequest),
  /**
   * Stops the project, and opens a copy in its place. Resolves when the copy is ready and the outside is blocked. After
   * a failure the original is back. Throws `sandbox-refused`, `sandbox-failed`, `run-in-progress`,
   * `outside-not-blocked`, and the errors of `projects.open`.
   */
  'copy.open': call<OpenedCopy>()(copyRequest),
  /** Deletes the copy, if there is one, starts what ran before, and opens the original if it was open. */
  'copy.close': call<null>()(nothing),
};
