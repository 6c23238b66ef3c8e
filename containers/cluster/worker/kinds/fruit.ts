import type { FruitPayload } from '../../../shared/protocol/tasks.ts';
import type { RunKind } from './kind.ts';

/**
 * The `fruit` task simulates preparing a fruit by sleeping for `execution_time` seconds. The master fills in that time
 * if the client omits it.
 */
export const fruit: RunKind<FruitPayload> = async ({ fruit: name, execution_time: executionS = 0 }, context) => {
  await context.sleep(executionS * 1_000, context.signal);
  return { ok: true, result: `${name} prepared in ${executionS} seconds` };
};
