/** Sweeps of a project's replicas, and a frozen replica, through the real command. */
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { Lab } from '../../cluster/functions/lab.testing.ts';

const EXAMPLE = path.resolve(import.meta.dirname, '../../../../examples/replicas');

function labWith(healthCheck: 'connect' | 'request'): Lab {
  const files = Object.fromEntries(
    readdirSync(EXAMPLE).map((name) => [name, readFileSync(path.join(EXAMPLE, name), 'utf8')]),
  );
  const compose = files['compose.yaml']?.replace("'connect']", `'${healthCheck}']`);
  const name = `replicas-${process.pid}-${healthCheck}`;
  const lab = new Lab('docker', { ...files, 'compose.yaml': `name: ${name}\n${compose}` });
  // The containers mount the folder, and run as another user.
  chmodSync(lab.folder, 0o755);
  return lab;
}

const serverIds = (): string[] =>
  execFileSync('docker', [
    'ps',
    '-a',
    '--format',
    '{{.ID}} {{.State}}',
    '--filter',
    `name=^replicas-${process.pid}-request-server`,
  ])
    .toString()
    .trim()
    .split('\n')
    .sort();

test("a sweep counts what the balancer counts, and leaves the project's own containers, also after Ctrl-C", async () => {
  const lab = labWith('request');
  const open = lab.start('open .');
  await expect.poll(() => open.printed.out + open.printed.err).toContain('open until Ctrl-C');
  const { nodes } = await lab.snapshot();
  const url = `http://localhost:${nodes.find(({ node }) => node === 'balancer')?.service?.ports[0]?.host}`;
  const before = serverIds();
  expect(before).toHaveLength(3);

  const load = `load --target ${url}/home?id={n} --users 8 --warmup 2s`;
  const { code, out, err } = await lab.orrery(`${load} --duration 5s --sweep server=1,2,4 --out report`);
  expect(code, err).toBe(0);
  expect(out).toMatch(/^server=4 /m);
  const rows = lab
    .read('report/per-server.csv')
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split(','));
  expect(rows.map(([replicas]) => replicas).join('')).toBe('1224444');
  const totals = [...Map.groupBy(rows, ([, server]) => server).values()].map((own) =>
    own.reduce((sum, row) => sum + Number(row[2]), 0),
  );
  const stats = (await (await fetch(`${url}/stats`)).json()) as Record<string, number>;
  expect(totals.toSorted()).toEqual(Object.values(stats).toSorted());
  expect(serverIds()).toEqual(before);

  const interrupted = lab.start(`${load} --duration 10min --sweep server=2,5`);
  await expect.poll(() => interrupted.printed.err).toContain('5 of 600 s');
  interrupted.child.kill('SIGINT');
  expect(await interrupted.ended).toMatchObject({ code: 3, err: expect.stringContaining('after 0 of 2 steps') });
  expect(serverIds()).toEqual(before);

  expect(await lab.orrery(`${load} --sweep servers=1,2`)).toMatchObject({
    code: 2,
    err: expect.stringContaining('balancer, server, rate'),
  });
  expect((await lab.orrery('spawn server')).err).toContain('server has 4 replicas');
  expect((await lab.orrery('scale server 2')).code).toBe(0);
  expect(serverIds()).toHaveLength(2);
});

test.each([
  ['connect', 1, ['no-failover']],
  ['request', 0, []],
] as const)('with a health check by %s, a frozen replica gives exit code %d', async (healthCheck, exitCode, kinds) => {
  const { code, out, err } = await labWith(healthCheck).orrery('resilience . --in-place --faults frozen --json');
  const { weaknesses, summary } = JSON.parse(out) as { weaknesses: { kind: string }[]; summary: string };
  expect([code, weaknesses.map(({ kind }) => kind)], `${summary}\n${err}`).toEqual([exitCode, kinds]);
});
