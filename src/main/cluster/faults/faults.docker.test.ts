/** Container-specific fault tests: the engine pauses containers, and the watchdog resumes them without the panel. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hasControlGroups } from '../../shared/engine/docker/docker-engine.testing.ts';
import { CANNOT_PAUSE } from '../../shared/engine/docker/docker-engine-projects.ts';
import type { FaultSpec } from '#core/shared/faults/fault.ts';
import { killedPanelCase, LEASE } from './killed-panel.cases.ts';
import { TestPanel } from '../../shared/faults/panel.testing.ts';

const panel = new TestPanel({ engine: 'docker', workers: 2, datanodes: 0 });
beforeAll(() => panel.serve());
afterAll(() => panel.close());

const slow = { bothWays: true, delayMs: 50, jitterMs: 0, lossShare: 0 };
const link: FaultSpec = { kind: 'link', from: ['worker-2'], to: 'all', ...slow, ...LEASE };
const pause: FaultSpec = { kind: 'pause', nodes: ['worker-1'], ...LEASE };
if (await hasControlGroups()) killedPanelCase(panel, [pause, link], ['master', 'worker-1']);
else {
  test('an engine that cannot pause reports the reason', () =>
    expect(panel.use((client) => client.call('faults.inject', pause))).rejects.toThrow(CANNOT_PAUSE));
  killedPanelCase(panel, [link], ['master']);
}
