/** The numbers on the graph's edges are accurate. */
import { expect, test, VIEWPORT } from '../fixtures.ts';
import type { ClusterApi } from '../support/cluster-api.ts';

/** Requests per edge according to the monitors: /metrics for the totals, /tasks for each worker. */
async function counted(api: ClusterApi): Promise<Record<string, number>> {
  const [master, headnode, tasks] = await Promise.all([api.metrics('master'), api.metrics('headnode'), api.tasks()]);
  const edges: Record<string, number> = {
    'client-master': master['orrery_tasks_accepted_total'] ?? NaN,
    'client-headnode': headnode['orrery_record_requests_total'] ?? 0,
  };
  for (const { assigned_to: worker } of tasks) {
    const edge = `master-${worker}`;
    edges[edge] = (edges[edge] ?? 0) + 1;
  }
  return edges;
}

test('edges show the monitors’ request counts for requests from the window and the API', async ({
  window,
  shared: { api },
}) => {
  const { topology, calculator, record } = window;
  const before = await counted(api);
  for (let n = 1; n <= 12; n++) await api.calculate(`${n} + ${n}`);
  await calculator.calculate('6 * 7', '42');
  await record.put('edges/one', 'a');
  await api.put('edges/two', 'b');
  await record.get('edges/two', 'b');

  const after = await counted(api);
  expect(after['client-master']).toBe((before['client-master'] ?? NaN) + 13);
  expect(after['client-headnode']).toBe((before['client-headnode'] ?? NaN) + 3);
  await test.step('the graph shows these counts', async () => {
    await expect.poll(() => topology.edgeNumbers()).toMatchObject(after);
  });

  // A table draws only the rows in view.
  await window.page.setViewportSize({ ...VIEWPORT, height: 1_600 });
  await topology.showTables();
  await test.step('the table shows them too, and they add up', async () => {
    const sent = async () =>
      Object.fromEntries(Object.entries(await topology.edgeRows()).map(([edge, [count]]) => [edge, count]));
    await expect.poll(sent).toMatchObject(after);
    const rows = await topology.edgeRows();
    for (const [edge, [all = NaN, ok = NaN, failed = NaN, inFlight = NaN]] of Object.entries(rows))
      expect(ok + failed + inFlight, `${edge}: sent = ok + failed + in flight`).toBe(all);
  });
});
