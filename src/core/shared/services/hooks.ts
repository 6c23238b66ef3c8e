/** Reads the lifecycle hooks of a project's services from its Compose configuration. */
import { z } from 'zod';
import { configJson } from './tool-output.ts';

/** `docker compose config` doubles every `$`, so that its output can be used as a Compose file again. */
const text = z.string().transform((value) => value.replaceAll('$$', '$'));
const hook = z.object({
  command: z.array(text),
  user: text.optional(),
  working_dir: text.optional(),
  privileged: z.boolean().optional(),
  /** Null unsets the variable. */
  environment: z.record(z.string(), text.nullable()).optional(),
});
const hooks = z.object({ pre_stop: z.array(hook).default([]), post_start: z.array(hook).default([]) });
const config = z.object({ services: z.record(z.string(), hooks).default({}) });

export type Hook = z.infer<typeof hook>;
export type Hooks = z.infer<typeof hooks>;
export type HookKind = keyof Hooks;

/** Parses the output of `docker compose config --format json`; returns the hooks by service. */
export const readHooks = (output: readonly string[]): Map<string, Hooks> =>
  new Map(Object.entries(config.parse(configJson(output)).services));

/** Whether a Compose file may have hooks, directly or through another file. */
export const mayHaveHooks = (file: string): boolean => hasHooks(file) || /\b(?:include|extends)["']?\s*:/.test(file);

export const hasHooks = (file: string): boolean => /^[^#\n]*\b(?:pre_stop|post_start)["']?\s*:/m.test(file);
