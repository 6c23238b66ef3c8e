import { expect, test } from 'vitest';
import { MasterRig } from '../master.testing.ts';

test('while all workers are busy, queued tasks go to a freed worker, a new worker, or a worker of their kind', () => {
  const rig = new MasterRig();
  rig.boot();
  rig.join('worker-1', { link: 1 });
  rig.join('worker-2', { link: 2 });
  for (let n = 1; n <= 5; n++) rig.submit(n);
  const [first, second] = rig.takeOrders();
  if (first === undefined || second === undefined) expect.fail('two tasks have workers');
  const { task, token, link } = second;
  const result = { task, token, serviceMs: 1, outcome: { ok: true as const, result: 'x' } };
  rig.feed({ kind: 'results', link, node: `worker-${link}`, reply: 1, results: [result] });
  expect(rig.takeOrders()).toMatchObject([{ link, task: 't3' }]);
  rig.join('worker-3', { link: 3 });
  expect(rig.takeOrders()).toMatchObject([{ link: 3, task: 't4' }]);
  rig.join('worker-4', { link: 4, info: { kinds: ['weather'] } });
  rig.submit(6, { kind: 'weather' }, { wait: true });
  expect(rig.takeOrders()).toMatchObject([{ link: 4, task: 't6' }]);
});
