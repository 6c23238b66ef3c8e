/** One cluster on three Docker engines, of which two restart, lose their network, or are added a second time. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { waitFor } from '../../shared/system/wait-for.ts';
import { startDockerHosts, type TestHost, type TestHosts } from '../../shared/engine/docker/docker-hosts.testing.ts';
import { createPanel, type Panel } from '../../app/panel/panel.ts';
import { withEngines } from '../../app/panel/panel-engines.ts';
import { folderWith } from '../functions/folder.testing.ts';
import { TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const WORKERS = 2;
const DATANODES = 3;
const keys = Array.from({ length: 30 }, (_, at) => `kept/k${at}`);

let home = '';
let machines: TestHosts;
let panel: Panel;
let client: Client;

async function open(): Promise<void> {
  panel = await createPanel({ home, host: 'web' });
  client = localClient(panel.handlers);
}

async function until(is: (snapshot: ClusterSnapshot) => boolean): Promise<ClusterSnapshot> {
  const { seq } = await client.call('cluster.picture', undefined);
  return waitFor(client, { afterSeq: seq, limitMs: TEST_TIMEOUT_MS }, ({ snapshot }) => is(snapshot));
}

/** All desired nodes are running, every shard is fully replicated, and every host responds. */
function isWhole({ phase, nodes, views, lostHosts = {} }: ClusterSnapshot): boolean {
  const isComplete = nodes.length === 2 + WORKERS + DATANODES && nodes.every(({ state }) => state === 'ready');
  const hasCopies = views.length > 0 && views.every(({ members }) => members.length === DATANODES);
  return phase === 'running' && isComplete && hasCopies && Object.keys(lostHosts).length === 0;
}

const nodesAt = ({ nodes }: ClusterSnapshot, { name }: TestHost): NodeSnapshot[] =>
  nodes.filter(({ host }) => host === name);

async function record(key: string, init: RequestInit = {}): Promise<string> {
  const { endpoints } = await client.call('cluster.picture', undefined);
  const response = await fetch(`${endpoints?.headnode}/records/${key}`, init);
  return `${response.status} ${init.method === 'PUT' ? '' : await response.text()}`.trim();
}

async function expectAll(): Promise<void> {
  expect(await Promise.all(keys.map((key) => record(key)))).toEqual(keys.map((key) => `200 ${key}`));
}

beforeAll(async () => {
  home = await mkdtemp(path.join(tmpdir(), 'orrery-hosts-'));
  machines = await startDockerHosts(2);
  await open();
  for (const { name, docker } of machines.hosts) await client.call('hosts.add', { name, docker });
  await client.call('cluster.start', { engine: 'docker', workers: WORKERS, datanodes: DATANODES });
  await until(isWhole);
  for (const key of keys) expect(await record(key, { method: 'PUT', body: key })).toBe('201');
});

afterAll(async () => {
  for (const { name } of await client.call('hosts.list', undefined))
    await client.call('hosts.remove', { name, isForced: true });
  client.close();
  await panel.close();
  await machines.end();
  await rm(home, { recursive: true, force: true });
});

const host = (at: number): TestHost => machines.hosts[at] as TestHost;

test("a function's image and files reach the workers on other hosts", async () => {
  const own = await withEngines(home, async (engineFor) => (await engineFor('docker')).prepare(() => undefined));
  const source = `import { readFileSync } from 'node:fs';
    // Real time: the run must last until every worker has joined.
    export default (file) => new Promise((done) => setTimeout(done, 300, process.env.GREETING + readFileSync(file)));`;
  const folder = folderWith({ 'f.mjs': source, Dockerfile: `FROM ${own}\nENV GREETING=hello\n`, 'in/a': '!' });
  const inputs = { folder, paths: Array<string>(300).fill('in/a') };
  const { run } = await client.call('runs.start', { path: `${folder}/f.mjs`, inputs, workers: { min: 3, max: 3 } });
  const attached = new AbortController();
  for await (const state of client.stream('runs.attach', { run }, attached.signal)) {
    expect([state.error, state.failed]).toEqual([null, 0]);
    if (state.workers < 3) continue;
    const { nodes } = await client.call('cluster.picture', undefined);
    expect(new Set(nodes.filter((node) => node.function === 'f').map((node) => node.host)).size).toBeGreaterThan(1);
    attached.abort();
  }
  expect((await client.call('runs.lines', { run, after: 0 }))?.text).toMatch(
    /^\{"input":"in\/a","result":"hello!"\}\n/,
  );
  await until(isWhole);
});

test('the same engine cannot be added twice, under any name or address', async () => {
  const again = client.call('hosts.add', { name: 'another', docker: host(0).docker });
  await expect(again).rejects.toMatchObject({ code: 'host-unfit', message: expect.stringContaining(host(0).name) });
  const own = { name: 'own', docker: 'unix:///var/run/docker.sock', address: '127.0.0.1' };
  await expect(client.call('hosts.add', own)).rejects.toMatchObject({ code: 'host-unfit' });
  expect(isWhole(await client.call('cluster.picture', undefined))).toBe(true);
});

test('a duplicate engine in the host list is harmless, and so is removing the duplicate', async () => {
  const file = path.join(home, 'hosts.json');
  client.close();
  await panel.close('leave');
  const { hosts, ...rest } = JSON.parse(await readFile(file, 'utf8')) as { hosts: Record<string, unknown>[] };
  // Use the file format of the first release.
  const old = hosts.map(({ name, docker, address, hasJoined }) => ({ name, docker, address, hasJoined }));
  await writeFile(file, JSON.stringify({ ...rest, hosts: [...old, { ...old[0], name: 'another', hasJoined: false }] }));
  await open();
  const known = await client.call('hosts.list', undefined);
  expect(known.map(({ name, trouble }) => [name, trouble === null])).toEqual([
    [host(0).name, true],
    [host(1).name, true],
    ['another', false],
  ]);
  const { seq } = await until((snapshot) => snapshot.lostHosts?.['another'] !== undefined);
  await client.call('hosts.remove', { name: 'another', isForced: true });
  const { nodes } = await client.call('cluster.picture', undefined);
  expect(nodes.filter(({ state }) => state !== 'ready')).toEqual([]);
  expect(seq).toBeGreaterThan(0);
  await expectAll();
});

test.each(['SIGTERM', 'SIGKILL'] as const)(
  'nodes recover after Docker on their host is terminated by %s',
  async (signal) => {
    const before = nodesAt(await client.call('cluster.picture', undefined), host(0)).map(({ node }) => node);
    expect(before.length).toBeGreaterThan(0);
    const lost = until(({ lostHosts = {} }) => lostHosts[host(0).name] !== undefined);
    await host(0).restart(signal);
    await lost;
    await until(isWhole);
    await expectAll();
  },
);

test('a datanode recovers even if the headnode restarted while its host was unreachable', async () => {
  await host(1).plug(false);
  await until(({ lostHosts = {} }) => lostHosts[host(1).name] !== undefined);
  const spawn = client.call('nodes.spawn', { role: 'worker', count: 1, host: host(1).name });
  await expect(spawn).rejects.toMatchObject({ code: 'host-unavailable' });
  await client.call('nodes.kill', { nodes: ['headnode'] });
  await host(1).plug(true);
  await until(isWhole);
  await expectAll();
});

test("a cluster spans its hosts again after this machine's address changes", async () => {
  await client.call('cluster.stop', { keepAs: 'moved' });
  await machines.move();
  const options = { engine: 'docker', name: 'moved', workers: WORKERS, datanodes: DATANODES } as const;
  await client.call('cluster.start', options);
  await until(isWhole);
  await expectAll();
});

test('a stopped cluster leaves nothing on a host, and removing the host keeps foreign resources', async () => {
  const docker = (...args: string[]) => promisify(execFile)('docker', ['-H', host(0).docker, ...args]);
  await docker('volume', 'create', '--label', 'dev.orrery.cluster=of-another-panel', 'kept');
  const { left } = await client.call('cluster.stop', { keepAs: null });
  expect(left).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  for (const { name } of machines.hosts) await client.call('hosts.remove', { name, isForced: true });
  expect((await docker('volume', 'ls', '--quiet')).stdout.trim()).toBe('kept');
  expect((await docker('ps', '--all', '--quiet')).stdout.trim()).toBe('');
});
