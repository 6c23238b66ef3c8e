/** Node permissions, image size, and foreign containers left untouched. Requires a Docker engine. */
import { randomBytes } from 'node:crypto';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import Docker from 'dockerode';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { discoverDocker, machineContext } from './docker-discovery.ts';
import type { DockerCandidate } from './docker-discovery.ts';
import { DockerEngine } from './docker-engine.ts';
import type { ContainerEngine, NodeSpec, PrepareStep } from '../engine.ts';
import { writeTestBundles } from '../engine-role.testing.ts';
import { searchDocker } from '../../../app/find-engine.ts';
import { shareCache } from '../shared-cache.testing.ts';

const labelPrefix = `dev.orrery-test-${randomBytes(4).toString('hex')}`;
let home = '';
let candidate: DockerCandidate;
let docker: Docker;
let engine: ContainerEngine;
let cluster = '';

const spec = (node: string, role: NodeSpec['role'] = 'datanode'): NodeSpec => ({
  cluster,
  run: 'run-1',
  node,
  role,
  env: { ORRERY_NODE: node, ORRERY_ROLE: role },
  limits: { memoryBytes: 96 * 1024 ** 2, cpus: 0.5, pids: 40 },
});
const bundles = () => path.join(home, 'bundles');
const name = (node: string) => `orrery-${cluster}-${node}`;

beforeAll(async () => {
  home = await mkdtemp(path.join(os.tmpdir(), 'orrery-docker-'));
  shareCache(home);
  await writeTestBundles(bundles());
  const [found] = discoverDocker(machineContext(os.homedir())).candidates;
  if (!found || !('socketPath' in found.target)) throw new Error('these tests need an engine on a socket');
  candidate = found;
  docker = new Docker({ socketPath: found.target.socketPath });
  engine = new DockerEngine({ home, bundlesFolder: bundles(), candidate, labelPrefix });
  cluster = `test-${randomBytes(4).toString('hex')}`;
  await engine.createCluster({ cluster, run: 'run-1' });
});

afterAll(async () => {
  await engine.clean();
  await engine.close();
  await rm(home, { recursive: true, force: true });
});

/** Keeps the network, which is as slow to create as a container. */
afterEach(async () => {
  for (const node of await engine.list()) await engine.remove(node, { keepVolume: false });
});

test('a node has minimal privileges, its resources are labelled, and it is found after external recreation', async () => {
  await engine.launch(spec('datanode-1'));
  const { Config, HostConfig, NetworkSettings } = await docker.getContainer(name('datanode-1')).inspect();
  expect(Config.User).toBe('10001:10001');
  expect(HostConfig).toMatchObject({
    ReadonlyRootfs: true,
    CapDrop: ['ALL'],
    SecurityOpt: ['no-new-privileges'],
    Privileged: false,
    Memory: 96 * 1024 ** 2,
    MemorySwap: 96 * 1024 ** 2,
    NanoCpus: (await engine.info()).cpuQuota ? 5e8 : 0,
    PidsLimit: 40,
    ExtraHosts: ['host.docker.internal:host-gateway'],
  });
  expect(NetworkSettings.Ports['5000/tcp'] ?? null).toBeNull();
  expect(Object.keys(NetworkSettings.Networks)).toEqual([`orrery-${cluster}`]);

  const expected = { [`${labelPrefix}.cluster`]: cluster, [`${labelPrefix}.run`]: 'run-1' };
  expect(Config.Labels).toMatchObject(expected);
  expect((await docker.getVolume(name('datanode-1')).inspect()).Labels).toMatchObject(expected);
  expect((await docker.getNetwork(`orrery-${cluster}`).inspect()).Labels).toMatchObject(expected);

  await docker.getContainer(name('datanode-1')).remove({ force: true });
  await engine.launch(spec('datanode-1'));
  await engine.kill(spec('datanode-1'));
  const found = (await engine.list()).find((node) => node.cluster === cluster);
  expect(found).toMatchObject({ node: 'datanode-1', state: 'exited', exitCode: 137 });
});

test('builds the image once, and rebuilds only the top layer when bundles change', async () => {
  const again = await steps(new DockerEngine({ home, bundlesFolder: bundles(), candidate, labelPrefix }));
  expect(again).toEqual([
    ['check', 'ready'],
    ['check', 'ready'],
  ]);
  const changed = path.join(home, 'changed');
  await writeTestBundles(changed);
  await writeFile(path.join(changed, 'worker.mjs'), 'console.log("changed")');
  const upper = await steps(new DockerEngine({ home, bundlesFolder: changed, candidate, labelPrefix }));
  expect(upper).toEqual([
    ['check', 'image', 'ready'],
    ['check', 'ready'],
  ]);
});

test('a missing bundle fails the image build and is named in the error', async () => {
  const other = new DockerEngine({ home, bundlesFolder: path.join(home, 'none'), candidate, labelPrefix });
  await expect(other.prepare(() => undefined)).rejects.toMatchObject({
    code: 'image-build-failed',
    details: { reason: expect.stringContaining('master.mjs') },
  });
  await other.close();
});

test("a failing Dockerfile is reported with the engine's message", async () => {
  const recipesFolder = path.join(home, 'recipes');
  const base = path.resolve(import.meta.dirname, '../../../../../containers/base');
  await cp(base, path.join(recipesFolder, 'base'), { recursive: true });
  await writeFile(path.join(recipesFolder, 'Dockerfile'), 'ARG BASE\nFROM ${BASE}\nCOPY nothing /there\n');
  const other = new DockerEngine({ home, bundlesFolder: bundles(), candidate, labelPrefix, recipesFolder });
  await expect(other.prepare(() => undefined)).rejects.toMatchObject({
    code: 'image-build-failed',
    details: { reason: expect.stringMatching(/COPY|nothing/) },
  });
  await other.close();
});

test('an out-of-memory kill is reported', { tags: ['cgroups'] }, async () => {
  const folder = path.join(home, 'greedy');
  await writeTestBundles(folder);
  const grow = 'const all = []; setInterval(() => all.push(Buffer.alloc(8 << 20, 1)), 5);';
  await writeFile(path.join(folder, 'worker.mjs'), grow);
  const greedy = new DockerEngine({ home, bundlesFolder: folder, candidate, labelPrefix });
  const abort = new AbortController();
  const listening = Promise.withResolvers<void>();
  const exit = (async () => {
    for await (const event of greedy.events(abort.signal, listening.resolve)) if (event.type === 'exited') return event;
    return null;
  })();
  await listening.promise;
  await greedy.launch(spec('worker-1', 'worker'));
  expect(await exit).toMatchObject({ node: 'worker-1', exitCode: 137, outOfMemory: true });
  await greedy.close();
});

test('events and calls fail while the engine is down, and calls work again when it returns', async () => {
  if (!('socketPath' in candidate.target)) throw new Error('these tests need an engine on a socket');
  const gate = await socketGate(candidate.target.socketPath, path.join(home, 'gate.sock'));
  const through = { url: 'unix://gate', target: { socketPath: path.join(home, 'gate.sock') }, because: 'test' };
  const other = new DockerEngine({ home, bundlesFolder: bundles(), candidate: through, labelPrefix });
  const listening = Promise.withResolvers<void>();
  const lost = (async () => {
    for await (const _ of other.events(new AbortController().signal, listening.resolve));
  })();
  await listening.promise;
  await gate.shut();
  await expect(lost).rejects.toMatchObject({ code: 'engine-unavailable' });
  await expect(other.list()).rejects.toMatchObject({ code: 'engine-unavailable' });
  await expect(other.prepare(() => undefined)).rejects.toMatchObject({ code: 'engine-unavailable' });
  await gate.open();
  expect(await other.list()).toEqual(await engine.list());
  await other.launch(spec('worker-1', 'worker'));
  await other.close();
  await gate.shut();
});

test('skips an engine that times out, with the reason', async () => {
  const socketPath = path.join(home, 'silent.sock');
  const silent = net.createServer(() => undefined).listen(socketPath);
  const world = { ...machineContext(os.homedir()), env: { DOCKER_HOST: `unix://${socketPath}` } };
  const found = await searchDocker({ home, bundlesFolder: bundles(), discoveryContext: world, pingTimeoutMs: 50 });
  expect(found.engine).toBeNull();
  expect(found.attempts).toEqual([
    { url: `unix://${socketPath}`, because: 'DOCKER_HOST', outcome: 'no answer within 50 ms' },
  ]);
  silent.close();
});

test('the next launch rebuilds a removed image; foreign containers and volumes are never touched', async () => {
  const image = await engine.prepare(() => undefined);
  if (image === null) throw new Error('the Docker engine starts nodes from an image');
  await docker.getImage(image).remove();
  await engine.launch(spec('worker-1', 'worker'));
  const foreign = await docker.createContainer({ name: name('worker-2'), Image: image, Cmd: ['worker'] });
  await docker.createVolume({ Name: name('datanode-7') });
  try {
    await expect(engine.launch(spec('worker-2', 'worker'))).rejects.toMatchObject({ code: 'engine-failed' });
    await expect(engine.launch(spec('datanode-7'))).rejects.toMatchObject({ code: 'engine-failed' });
    await expect(engine.kill(spec('worker-2', 'worker'))).rejects.toMatchObject({ code: 'unknown-node' });
    await engine.remove(spec('worker-2', 'worker'), { keepVolume: false });
    await engine.remove(spec('datanode-7'), { keepVolume: false });
    await engine.removeCluster(cluster, { keepVolumes: false });
    await engine.clean();
    expect((await foreign.inspect()).State.Status).toBe('created');
    expect((await docker.getVolume(name('datanode-7')).inspect()).Name).toBe(name('datanode-7'));
  } finally {
    await foreign.remove({ force: true });
    await docker.getVolume(name('datanode-7')).remove();
  }
});

/** The progress steps seen by two callers that request the image concurrently. */
async function steps(other: ContainerEngine): Promise<PrepareStep[][]> {
  const seen = [new Set<PrepareStep>(), new Set<PrepareStep>()];
  await Promise.all(seen.map((steps) => other.prepare(({ step }) => steps.add(step))));
  await other.close();
  return seen.map((steps) => [...steps]);
}

/** A closable proxy for the engine's socket, which simulates a stopped engine. */
async function socketGate(engineSocket: string, ownSocket: string) {
  const open = new Set<net.Socket>();
  let server: net.Server | null = null;
  const gate = {
    async open() {
      server = net.createServer((client) => {
        const upstream = net.connect(engineSocket);
        for (const [from, to] of [[client, upstream] as const, [upstream, client] as const]) {
          open.add(from);
          from.on('error', () => to.destroy());
          from.on('close', () => to.destroy());
          from.pipe(to);
        }
      });
      const opened = Promise.withResolvers<void>();
      server.listen(ownSocket, opened.resolve);
      await opened.promise;
    },
    async shut() {
      for (const socket of open) socket.destroy();
      open.clear();
      const shut = Promise.withResolvers<void>();
      server?.close(() => shut.resolve());
      await shut.promise;
    },
  };
  await gate.open();
  return gate;
}
