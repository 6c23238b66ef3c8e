/** The function of `orrery up --function`. */
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import type { FunctionRequest, LoadedFunction, PoolSize } from '#contract/function-schema.ts';
import type { HostedPanel } from '../../shared/command-line/hosted-panel.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { waitFor } from '../../shared/system/wait-for.ts';
import { locateFunction } from '../functions/code/function-source.ts';
import { functionRequestOf, NOT_ISOLATED, type FunctionFlags } from './function-options.ts';

/** Null without `--function`. Throws `bad-usage`, `function-refused`. */
export function servedFunctionOf(
  flags: FunctionFlags & { function?: string },
  workers: number | PoolSize,
): FunctionRequest | null {
  const size = typeof workers === 'number' ? { min: workers, max: workers } : workers;
  if (flags.function === undefined) {
    if (flags.image === undefined && flags.memory === undefined && typeof workers === 'number') return null;
    throw new OrreryError('bad-usage', { reason: '--image, --memory and a range of workers need --function' });
  }
  if (size.min === 0) throw new OrreryError('bad-usage', { reason: 'A function needs a worker' });
  locateFunction(flags.function);
  return functionRequestOf(flags.function, flags, size);
}

/** Resolves when no worker of the function is still starting. */
export async function loadFunction(
  { stderr }: CommandPorts,
  { client, signal }: HostedPanel,
  request: FunctionRequest,
): Promise<void> {
  stderr(`loading ${path.basename(request.path)}\n`);
  const { seq } = await client.call('cluster.picture', undefined, { signal });
  const { name, isIsolated } = await client.call('functions.load', request, { signal }).catch((error: unknown) => {
    signal.throwIfAborted();
    throw error;
  });
  const { endpoints } = await waitFor(client, { afterSeq: seq, signal }, ({ snapshot }) =>
    snapshot.nodes.every(
      (node) => node.function !== name || node.readyTookMs !== null || node.state === 'dead' || node.leaving,
    ),
  );
  if (!isIsolated) stderr(NOT_ISOLATED);
  stderr(`call it: curl '${endpoints?.master}/submit-task?wait=30s' -d '{"kind":"${name}","payload":"…"}'\n`);
}

/** Prints what becomes of each save. */
export async function reportSaves({ stderr }: CommandPorts, { client, signal }: HostedPanel): Promise<void> {
  const previous = new Map<string, LoadedFunction>();
  for await (const { functions } of client.stream('functions.follow', undefined, signal)) {
    for (const loaded of functions) {
      const { name, phase, error } = loaded;
      const before = previous.get(name) ?? loaded;
      previous.set(name, loaded);
      if (error !== null && error !== before.error)
        stderr(`${name} does not load, so its workers stay as they are:\n${error}\n`);
      else if (phase === 'replacing' && before.phase === 'ready') stderr(`${name} was saved: replacing its workers\n`);
      else if (phase === 'ready' && before.phase === 'replacing' && error === null) stderr(`${name} is up to date\n`);
    }
  }
}
