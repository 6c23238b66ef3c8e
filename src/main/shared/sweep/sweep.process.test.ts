/** Sweeps of the cluster, through the real command. */
import { expect, test } from 'vitest';
import { Lab } from '../../cluster/functions/lab.testing.ts';

type Result = {
  complete: boolean;
  steps: { value: unknown; verdict: string; servers: unknown[]; requests: { failed: number } }[];
};

const SHORT = '--duration 1s --warmup 0s --json';

test("sweeps restore the function's workers, the autoscaler and the policy", async () => {
  const lab = new Lab('process', {
    'half.mjs': 'export default ({ size }) => size.length / 2',
    'in.csv': 'name;size\na;12\nb;"1""4"\n',
  });
  await lab.up('--function half.mjs --workers 2..3');
  const settings = () =>
    lab.use(async (client) => [
      (await client.call('autoscaler.set', {})).settings,
      await client.call('balancer.set', {}),
    ]);
  const before = await settings();
  const sweep = async (options: string): Promise<Result> => {
    const { code, out, err } = await lab.orrery(
      `load --target function:half --inputs in.csv --users 6 ${SHORT} ${options}`,
    );
    expect(code, err).toBe(0);
    return JSON.parse(out);
  };

  const { steps } = await sweep('--sweep workers=1,3');
  expect(steps.map(({ value, servers, requests }) => [value, servers.length, requests.failed])).toEqual([
    [1, 1, 0],
    [3, 3, 0],
  ]);
  expect((await sweep('--sweep policy=random,p2c')).steps.map(({ value }) => value)).toEqual(['random', 'p2c']);
  expect(await settings()).toEqual(before);
  const { nodes } = await lab.snapshot();
  expect(
    nodes.filter(({ role, state }) => role === 'worker' && state === 'ready').map((node) => node.function),
  ).toEqual(['half', 'half']);
});

test('a report replaces an earlier one, but no file of the user', async () => {
  const lab = new Lab('process', { 'mine/summary.csv': 'my own' });
  await lab.up('--workers 1');
  const refused = await lab.orrery(`load ${SHORT} --out mine`);
  expect([refused.code, refused.err, lab.read('mine/summary.csv')]).toEqual([
    2,
    expect.stringContaining('would replace'),
    'my own',
  ]);

  await lab.orrery(`load ${SHORT} --sweep rate=20,40 --out report`);
  expect(lab.read('report/summary.csv')).toMatch(/^rate,throughput_per_s,.*\n20,.*\n40,.*\n$/);
  await lab.orrery(`load ${SHORT} --name single --out report`);
  expect(lab.read('report/per-server.csv')).toMatch(/\nsingle,worker-1,\d+,false\n$/);
  expect(() => lab.read('report/p95.svg')).toThrow('ENOENT');
});

test('a run that Orrery did not survive is listed as failed', async () => {
  const lab = new Lab('process', {});
  const up = await lab.up('--workers 1');
  const load = lab.start('load --rate 5 --duration 10min --warmup 0s --name lost');
  await expect.poll(() => load.printed.err).toContain('5 of 600 s');
  up.child.kill('SIGKILL');
  await load.ended;
  const next = lab.start('up --workers 1 --datanodes 0');
  await expect
    .poll(() => lab.use((client) => client.call('load.list', undefined)).catch(() => next.printed.err))
    .toMatchObject([{ name: 'lost', state: 'failed' }]);
});
