import { expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { FaultContext } from './cluster-fault-site.ts';
import { removeRules } from './remove-rules.ts';

/** Heals a fault on a node that never responds. */
function heal(engineState: string, nowMs: number): Promise<void> {
  const snapshot = { nodes: [{ node: 'master', engineState }], faults: [{ fault: 'f', endsAtMs: 60_000 }] };
  return removeRules('f', ['master'], {
    session: { sendFaultCommand: () => Promise.reject(new OrreryError('engine-failed', { reason: 'timeout' })) },
    journal: { snapshot: () => snapshot },
    clock: { nowMs: () => nowMs },
  } as unknown as FaultContext);
}

test('healing fails if a live node does not confirm the removal', async () => {
  await expect(heal('paused', 0)).rejects.toThrow('master did not confirm');
});

test('removal needs no confirmation once the node has exited or the lease has expired', async () => {
  await expect(heal('exited', 0)).resolves.toBeUndefined();
  await expect(heal('paused', 60_000)).resolves.toBeUndefined();
});
