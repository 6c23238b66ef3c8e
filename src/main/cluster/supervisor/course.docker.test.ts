/** Connectivity between course programs on the host and a containerized master and headnode. */
import { mkdtemp, rm } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { startCourseProgram } from '#e2e/cluster/course-programs/course-program.ts';
import type { CourseProgram } from '#e2e/cluster/course-programs/course-program.ts';
import { ownAddresses } from '#protocol/own-addresses.ts';
import type { Role } from '#protocol/roles.ts';
import type { TaskView } from '#protocol/tasks.ts';
import { dockerTestEngine } from '../../shared/engine/docker/docker-engine.testing.ts';
import type { ContainerEngine, NodeSpec } from '../../shared/engine/engine.ts';
import { handleHostCall } from '../nodes/host-call.ts';
import { MonitorClient } from '../nodes/monitor-client.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';

type HeadnodeHealth = { members: { ready?: number } };

const SECRET = 'a-secret-of-a-test-cluster';
const programs: CourseProgram[] = [];
let monitor: MonitorClient;
let cluster = '';
let url = '';
let engine: ContainerEngine;
let endEngine: () => Promise<void>;

beforeAll(async () => {
  const own = await dockerTestEngine();
  ({ engine, end: endEngine } = own);
  cluster = `test-${own.unique}`;
  const http = await freePort();
  url = `http://127.0.0.1:${http}`;
  await engine.createCluster({ cluster, run: 'run-1' });
  await launch('master', 'master', { http });
  await until(async () => (await fetch(`${url}/health`)).ok);
  // Relay the master's calls to the host, as a panel does. An engine in a virtual machine cannot reach the host's
  // loopback interface by itself.
  const control = { base: url, secret: SECRET };
  monitor = new MonitorClient(
    { monitor: 'master', ...control },
    {
      onHello: () => undefined,
      onLine: (line) => line.kind === 'host-call' && void handleHostCall(control, line.call).catch(() => undefined),
      onLost: () => undefined,
    },
  );
  monitor.open();
});

async function launch(
  node: string,
  role: Role,
  publish: NonNullable<NodeSpec['publish']>,
  more: Record<string, string> = {},
): Promise<void> {
  const own = { ORRERY_CLUSTER: cluster, ORRERY_NODE: node, ORRERY_ROLE: role };
  const env = { ...own, ORRERY_SECRET: SECRET, ...more };
  const limits = { memoryBytes: 256 * 1024 ** 2, cpus: 1, pids: 128 };
  await engine.launch({ cluster, run: 'run-1', node, role, env, limits, publish });
}

afterAll(async () => {
  monitor.disconnect('the tests are over');
  await Promise.all(programs.map((program) => program.kill()));
  await engine.removeCluster(cluster, { keepVolumes: false });
  await endEngine();
});

/** Polls until the condition holds; requests may fail while a node starts. `expect.poll` does not work in hooks. */
async function until(isSo: () => Promise<boolean>): Promise<void> {
  await vi.waitFor(async () => expect(await isSo()).toBe(true), { timeout: WAIT_TIMEOUT_MS });
}

test('a webhook worker on the host serves a containerized cluster, via localhost and via a host address', async () => {
  const hostAddress = ownAddresses(networkInterfaces()).find((address) => isIPv4(address)) ?? expect.fail('no network');
  for (const name of ['localhost', hostAddress]) {
    const worker = startCourseProgram('webhook_worker.py', url, '--bind', '0.0.0.0', '--as', name, '--seconds', 0.2);
    programs.push(worker);
    const id = /slave-[0-9a-f]{8}/.exec(await worker.waitFor('registered 200'))?.[0];
    const response = await fetch(`${url}/submit-task?wait=120s`, {
      method: 'POST',
      body: JSON.stringify({ payload: '4 * (2 + 3)' }),
    });
    expect((await response.json()) as TaskView).toMatchObject({ status: 'done', result: '20', assigned_to: id });
    await worker.kill();
    await until(async () => Object.keys((await (await fetch(`${url}/slaves`)).json()) as object).length === 0);
  }
});

test("a containerized headnode stores a host socket client's messages and replicates them to an external datanode", async () => {
  const [http, sockets] = [await freePort(), await freePort()];
  const settings = { ORRERY_SHARDS: '2', ORRERY_REPLICAS: '2', ORRERY_HEARTBEAT_INTERVAL_MS: '200' };
  await launch('headnode', 'headnode', { http, sockets }, settings);
  const headnode = { cluster, run: 'run-1', node: 'headnode', role: 'headnode' } as const;
  const ORRERY_HEADNODE = await engine.address({ ...headnode, publish: { http } }, 'frames');
  for (const node of ['datanode-1', 'datanode-2']) await launch(node, 'datanode', {}, { ...settings, ORRERY_HEADNODE });
  const records = async (): Promise<Response> => fetch(`http://127.0.0.1:${http}/records?prefix=messages/`);
  const probe = (): Promise<Response> => fetch(`http://127.0.0.1:${http}/records/probe`, { method: 'PUT', body: 'x' });
  await until(async () => (await probe()).ok);
  const folder = await mkdtemp(path.join(tmpdir(), 'orrery-course-'));
  const node = startCourseProgram('socket_datanode.py', sockets, path.join(folder, 'copies.txt'));
  programs.push(node);
  await until(async () => {
    const { members } = (await (await fetch(`http://127.0.0.1:${http}/health`)).json()) as HeadnodeHealth;
    return members.ready === 3;
  });
  const client = startCourseProgram('socket_client.py', sockets, '--count', 3);
  programs.push(client);
  await client.waitFor("end: b''");
  expect(client.lines[0]).toBe('greeted: Hola, este es el servidor');
  expect(client.lines.filter((line) => /^stored mensaje número \d: [\d.]+:\d+$/.test(line))).toHaveLength(3);
  const { records: stored } = (await (await records()).json()) as { records: { replicas: string[] }[] };
  expect(stored.map(({ replicas }) => replicas.length)).toEqual([2, 2, 2]);
  await node.waitFor('received mensaje número 3');
  await rm(folder, { recursive: true });
});
