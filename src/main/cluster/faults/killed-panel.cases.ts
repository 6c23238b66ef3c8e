/** Faults after their panel was killed, on real nodes of either engine. */
import { expect, test } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import type { FaultSpec } from '#core/shared/faults/fault.ts';
import type { TestPanel } from '../../shared/faults/panel.testing.ts';

/** Duration of each fault: long enough for all of them to be active when the panel is killed. */
export const LEASE = { forMs: 8_000 };

/**
 * Injects all `faults` at once into a ready cluster, then kills the panel. `marked` lists the nodes that should still
 * be paused or have fault rules right after the kill.
 */
export function killedPanelCase(panel: TestPanel, faults: readonly FaultSpec[], marked: readonly string[]): void {
  test('faults leave nothing behind after their lease, even if the panel is killed while they are active', async () => {
    await Promise.all(faults.map((spec) => panel.use((client) => client.call('faults.inject', spec))));
    await panel.kill();
    expect((await panel.residue()).map((line) => line.split(' ')[0]).sort()).toEqual(marked);
    await expect.poll(() => panel.residue(), PROGRAM_POLL).toEqual([]);
    // The next panel finds the faults expired, ends them and verifies the cleanup.
    await panel.serve();
    await expect.poll(() => panel.use((client) => client.call('faults.list', undefined))).toEqual([]);
    expect(await panel.use((client) => client.call('faults.heal', { fault: 'all' }))).toMatchObject({
      healed: [],
      clean: true,
    });
  });
}
