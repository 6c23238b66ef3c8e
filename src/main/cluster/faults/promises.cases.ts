/** Tests the cluster's guarantees on real processes during network partitions. */
import { beforeAll, describe, expect, test } from 'vitest';
import { verifyResponse } from '#protocol/control.ts';
import type { TaskView } from '#protocol/tasks.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import type { FaultSpec } from '#core/shared/faults/fault.ts';
import { guaranteeSchema } from '#core/shared/guarantees/guarantee.ts';
import { hostConnection } from '../../shared/guarantees/connection.ts';
import { watchGuarantee } from '../../shared/guarantees/watch-guarantee.ts';
import type { TestPanel } from '../../shared/faults/panel.testing.ts';

const forMs = 120_000;

/** Requires a ready cluster with at least two workers and three datanodes. */
export function promiseCases(panel: TestPanel): void {
  describe('cluster guarantees', () => {
    /** Checked throughout the suite; the last test asserts on them. */
    let guarantees: ReturnType<typeof watchGuarantee>[] = [];
    beforeAll(() => {
      guarantees = ['orrery-store', 'orrery-queue'].map((kind) =>
        watchGuarantee(guaranteeSchema.parse({ kind, name: kind, rate: 20 }), {
          connect: async (target) => hostConnection(await endpoint(target === 'master' ? 'master' : 'headnode')),
          seed: 1,
          onViolation: () => undefined,
        }),
      );
    });

    const inject = (spec: FaultSpec) => panel.use((client) => client.call('faults.inject', spec));
    const heal = () => panel.use((client) => client.call('faults.heal', { fault: 'all' }));
    const look = () => panel.use((client) => client.call('cluster.picture', undefined));
    async function endpoint(of: 'master' | 'headnode'): Promise<string> {
      const { endpoints } = await look();
      return endpoints?.[of] ?? expect.fail('no endpoint');
    }
    const read = async (base: string) => {
      const response = await fetch(`${base}/records/promise`, { signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) });
      return { status: response.status, text: await response.text() };
    };

    test('a primary cut off from all but the master never serves a stale read', async () => {
      const headnode = await endpoint('headnode');
      const master = await endpoint('master');
      const written = await fetch(`${headnode}/records/promise`, { method: 'PUT', body: 'old' });
      expect(written.status).toBe(201);
      expect((await read(master)).text).toBe('old');
      const { shard, copies } = verifyResponse.parse(
        await panel.callMonitor('headnode', '/control/verify', { key: 'promise' }),
      );
      const primary = copies.find(({ isPrimary }) => isPrimary)?.node ?? expect.fail('no primary');
      const others = ['datanode-1', 'datanode-2', 'datanode-3'].filter((node) => node !== primary);
      // Keep the master on the old primary's side: it can still reach that primary, and its cached views still point to
      // it.
      await inject({
        kind: 'partition',
        sideA: [primary, 'master'],
        sideB: ['headnode', ...others],
        oneWay: false,
        forMs,
      });
      await expect
        .poll(async () => (await look()).views.find((view) => view.shard === shard)?.primary)
        .not.toBe(primary);
      expect((await fetch(`${headnode}/records/promise`, { method: 'PUT', body: 'new' })).status).toBe(200);
      // Reads on the isolated side fail or return the new value; the old one would be a stale read.
      const reads = await Promise.all(Array.from({ length: 5 }, () => read(master)));
      for (const { status, text } of reads) expect(status === 200 ? text : 'refused').not.toBe('old');
      expect((await read(headnode)).text).toBe('new');
      expect(await heal()).toMatchObject({ clean: true });
      await expect.poll(async () => (await read(master)).text).toBe('new');
    });

    test('the task of a partitioned worker takes effect exactly once', async () => {
      const master = await endpoint('master');
      const accepted = await fetch(`${master}/submit-task`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({ kind: 'work', payload: { serviceMs: 3_000 } }),
      });
      const { taskId } = (await accepted.json()) as { taskId: string };
      const task = async (): Promise<TaskView> => (await (await fetch(`${master}/tasks/${taskId}`)).json()) as TaskView;
      await expect.poll(async () => (await task()).status).toBe('assigned');
      const first = (await task()).assigned_to ?? expect.fail('nobody has it');
      await inject({ kind: 'partition', sideA: [first], sideB: ['master'], oneWay: false, forMs });
      // The master reassigns the lease; the first worker finishes too, but cannot report its result.
      await expect.poll(async () => (await task()).status).toBe('done');
      const done = await task();
      expect(done.assigned_to).not.toBe(first);
      // After the heal its late result is ignored: the outcome is unchanged.
      expect(await heal()).toMatchObject({ clean: true });
      expect(await task()).toEqual(done);
      const { history } = await panel.use((client) => client.call('tasks.attempts', { id: taskId }));
      expect(history.map(({ what }) => what).filter((what) => what === 'leased' || what === 'done')).toEqual([
        'leased',
        'leased',
        'done',
      ]);
    });

    test('no record was lost or stale during the suite, and every accepted task completed', async () => {
      const results = await Promise.all(guarantees.map((guarantee) => guarantee.stop()));
      expect(results).toMatchObject([{ verdict: 'kept' }, { verdict: 'kept' }]);
    });
  });
}
