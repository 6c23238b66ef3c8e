/** RPC types for listing, saving and running scenarios. */
import { z } from 'zod';
import { CLUSTER_NAME } from './names.ts';
import type { LiveScenarioEntry, ScenarioResult } from '#core/shared/scenario/scenario-result.ts';

/** Same value as `SCENARIO_BYTES_MAX`. Importing that constant would load the YAML parser along with the contract. */
const TEXT_MAX = 1_000_000;

/** A scenario's text; `id` is its file name. */
export const keptScenario = z.strictObject({
  id: z.string().regex(/^[\p{L}\p{N}][\p{L}\p{N} ._-]{0,100}\.ya?ml$/u),
  text: z.string().max(TEXT_MAX),
  /** Base folder for a relative project path. If omitted, any previously saved folder is kept. */
  folder: z.string().min(1).max(4_096).optional(),
});
/** `replaces` is the text that the caller last saw in the file; null for a new scenario. */
export const scenarioSave = keptScenario.extend({ replaces: keptScenario.shape.text.nullable() });
/**
 * A listed scenario. `isOwn` is true if the user saved it, and false if it ships with Orrery. `isTooLarge` means that
 * the file was too large to read.
 */
export type KeptScenario = z.output<typeof keptScenario> & { isOwn: boolean; isTooLarge?: true };

export const scenarioStart = z.strictObject({
  /** The name by which error messages refer to the scenario. */
  file: z.string().min(1).max(300),
  /**
   * Path of the scenario file on the machine where Orrery runs, or null if unknown. Relative paths in the scenario are
   * resolved against it.
   */
  path: z.string().min(1).max(4_096).nullable(),
  text: z.string().min(1).max(TEXT_MAX),
  /**
   * The running cluster or project that the user agreed to close; null if nothing is running. `cluster` is the id
   * of either. If `keepAs` is set, a built-in cluster's data is kept under that name.
   */
  closes: z
    .strictObject({ cluster: z.string().max(100), keepAs: z.string().regex(CLUSTER_NAME).nullable() })
    .nullable(),
  allowRemote: z.array(z.string().max(300)).max(50),
});
export type ScenarioStart = z.output<typeof scenarioStart>;

/**
 * Live state of a scenario run. In the `opening` phase, the system under test is still starting. `moments` is the
 * timeline so far, and `failure` says why the run was aborted.
 */
export type ScenarioState = {
  file: string;
  /** The text that was run. The file may have changed since. */
  text: string;
  phase: 'opening' | 'running' | 'over';
  startedAtMs: number;
  moments: readonly LiveScenarioEntry[];
  result: ScenarioResult | null;
  failure: string | null;
};
