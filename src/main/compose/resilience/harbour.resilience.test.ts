/** Shared namespaces, a changed status, a stream that never reconnects, and runs that end early. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { openWeakProject, RUN_LIMIT_MS, statesOf, weakSpots, type WeakProject } from './weak-project.testing.ts';

describe('a project with shared namespaces', { timeout: RUN_LIMIT_MS }, () => {
  let harbour: WeakProject;
  beforeAll(async () => {
    harbour = await openWeakProject('harbour');
  });
  afterAll(() => harbour.close());
  const picture = () => harbour.client.call('cluster.picture', undefined);
  const troubleOf = async (name: string) => (await picture()).nodes.find(({ node }) => node === name)?.trouble;

  const notReady = async () =>
    (await picture()).nodes.flatMap(({ node, state }) => (state === 'ready' ? [] : node)).toSorted();

  test('shows a container that lost its network, and restarts it with its owner', async () => {
    await docker('restart', `${harbour.name}-gate-1`);
    await expect
      .poll(() => troubleOf('berths'))
      .toMatchObject({
        text: expect.stringContaining('lost its network when gate stopped'),
      });
    await expect.poll(notReady).toEqual(['guard']);
    await harbour.client.call('nodes.respawn', { nodes: ['guard'] });
    await harbour.client.call('faults.inject', { kind: 'restart', nodes: ['berths', 'gate'] });
    expect([await troubleOf('berths'), await notReady()]).toEqual([null, []]);
    await harbour.client.call('nodes.kill', { nodes: ['gate'] });
    await expect.poll(notReady).toEqual(['gate', 'guard']);
    await harbour.client.call('nodes.respawn', { nodes: ['gate'] });
    expect([await troubleOf('berths'), await notReady()]).toEqual([null, []]);
    await harbour.client.call('faults.inject', { kind: 'restart', nodes: ['radio'] });
  });

  test('finds the 404 and the dead stream, and leaves the project working at its addresses', async () => {
    const addresses = async () => (await picture()).nodes.map(({ service }) => service?.addresses);
    const addressesBefore = await addresses();
    const report = await harbour.report(['site → gate', 'radio → gate'], ['refused', 'restarted']);
    expect(statesOf(report, 'site')).toEqual({ refused: 'weak', restarted: 'fine' });
    expect(weakSpots(report)).toEqual({ site: ['misleading-status'], radio: ['no-recovery'] });
    const refused = report.rows.find(({ from }) => from === 'site')?.cells.find(({ fault }) => fault === 'refused');
    expect(refused?.operations).toMatchObject([{ state: 'fails', status: { before: 200, during: 404 } }]);
    expect(statesOf(report, 'radio')).toEqual({ refused: 'weak', restarted: 'weak' });
    expect(await addresses()).toEqual(addressesBefore);
    expect(report).toMatchObject({ end: 'complete', leftWorking: true });
    const connections = await harbour.client.call('projects.connections', undefined);
    expect(connections.find(({ from, port }) => from === 'radio' && port === 8001)?.open).toBe(1);
  });

  test.each(['stopped', 'aborted'])('a run that is %s during its fault gives no verdict', async (end) => {
    const stop = new AbortController();
    const running = harbour.report(['site → gate'], ['hung'], { signal: stop.signal });
    await Promise.race([running, expect.poll(async () => (await picture()).faults).toHaveLength(1)]);
    if (end === 'stopped') stop.abort();
    else {
      const spec = {
        kind: 'link' as const,
        from: ['visitors'],
        to: ['site'],
        bothWays: false,
        delayMs: 50,
        forMs: 60_000,
      };
      await harbour.client.call('faults.inject', spec);
    }
    const report = await running;
    expect(report).toMatchObject({ end, leftWorking: true, rows: [{ cells: [] }] });
    expect([outcomeOf(report, null), (await picture()).faults]).toEqual(['inconclusive', []]);
  });
});
