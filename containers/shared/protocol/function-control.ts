/** Bodies of the master's control routes for functions. None of them carries code. */
import { z } from 'zod';
import { BATCH_TASKS_MAX } from './tasks.ts';

const id = z.string().min(1).max(200);
export const functionName = z.string().regex(/^[\w.-]{1,36}$/);

/** Body of POST /control/functions: all that are loaded, and all runs in progress. Other runs' tasks are removed. */
export const functionsBody = z.strictObject({ names: z.array(functionName).max(100), runs: z.array(id).max(100) });
export type FunctionsChange = z.infer<typeof functionsBody>;

/** Body of POST /control/runs/<id>: chunks to add unless they exist, and chunks whose results the panel has stored. */
export const chunksBody = z.strictObject({
  add: z.array(z.strictObject({ id, kind: z.string().max(50), payload: z.string() })).max(BATCH_TASKS_MAX),
  remove: z.array(id),
});
export type ChunksChange = z.infer<typeof chunksBody>;
