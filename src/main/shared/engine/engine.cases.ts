/** Test cases that every engine must pass: the fake, the process, the Docker and the Kubernetes engine. */
import { randomBytes } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { PortName, Role } from '#protocol/roles.ts';
import { CANNOT_PAUSE } from './docker/docker-engine-projects.ts';
import type { ContainerEngine, EngineEvent, LogLine, NodeRef, NodeSpec } from './engine.ts';

export type EngineUnderTest = {
  name: string;
  /** The engine's expected title; any by default. */
  title?: RegExp;
  /** Returns the engine that all cases share. It must already be prepared. */
  engine(): ContainerEngine;
  /** Whether nodes are real programs that respond on their ports. */
  real: boolean;
  /** Set if the engine cannot pause nodes: the reason in its error. */
  cannotPause?: string | undefined;
  /** Set if the engine's logs do not tell stderr from stdout. */
  mergesStreams?: boolean;
  /** Returns a free port on this machine. */
  freePort(): Promise<number>;
  /** The host on which a node should run; absent for a single host. */
  hostOf?(node: string, role: Role): string;
};

export function engineCases(underTest: EngineUnderTest): void {
  const { name, title = /./, engine, real, cannotPause, mergesStreams, freePort, hostOf } = underTest;
  let cluster = '';
  let events: Recorder;

  const ref = (node: string, role: Role = 'worker'): NodeRef => ({
    cluster,
    run: 'run-1',
    node,
    role,
    ...(hostOf && { host: hostOf(node, role) }),
  });
  const createCluster = (name = cluster) =>
    engine().createCluster({ cluster: name, run: 'run-1' }, { spansHosts: hostOf !== undefined });
  const spec = (node: string, role: Role = 'worker', more: Partial<NodeSpec> = {}): NodeSpec => ({
    ...ref(node, role),
    limits: { memoryBytes: 128 * 1024 ** 2, cpus: 1, pids: 64 },
    ...more,
    env: { ORRERY_NODE: node, ORRERY_ROLE: role, ...more.env },
  });
  const find = async (node: string) =>
    (await engine().list()).find((found) => found.cluster === cluster && found.node === node);
  /** Launches and waits until the program has logged its start. */
  const launch = async (wanted: NodeSpec, start = 1) => {
    await engine().launch(wanted);
    await waitForLine(engine(), wanted, `start ${start}`);
  };

  /** Pauses the nodes, or checks the error of an engine that cannot. Resolves to whether they are paused. */
  const paused = async (...nodes: NodeRef[]): Promise<boolean> => {
    const reason = (await engine().info()).lacksControlGroups === true ? CANNOT_PAUSE : cannotPause;
    const canPause = reason === undefined;
    for (const node of nodes) {
      const pause = engine().pause(node);
      await (canPause ? pause : expect(pause).rejects.toMatchObject({ details: { reason } }));
    }
    return canPause;
  };

  // Shared by all cases: a network is as slow to create as a container.
  beforeAll(async () => {
    cluster = `test-${randomBytes(4).toString('hex')}`;
    await createCluster();
  });
  beforeEach(async () => {
    events = new Recorder(engine(), () => cluster);
    await events.listening;
  });
  afterEach(async () => {
    const left = (await engine().list()).filter((found) => found.cluster === cluster);
    await Promise.all(left.map((node) => engine().remove(node, { keepVolume: false })));
    await events.close();
    expect(await engine().leftovers(cluster)).toMatchObject({ nodes: 0, volumes: 0 });
  });
  afterAll(async () => {
    await engine().removeCluster(cluster, { keepVolumes: false });
    expect(await engine().leftovers(cluster)).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  });

  // Each node is reused as much as possible: a container and its network cost a second of CPU time.
  describe(`${name} engine`, () => {
    test('reports its info, and rejects unknown nodes and invalid names', async () => {
      const info = await engine().info();
      expect(info.kind).toBe(engine().kind);
      expect(info.title).toMatch(title);
      expect(info.cpus).toBeGreaterThan(0);
      expect(info.memoryBytes).toBeGreaterThan(0);
      const node = ref('worker-9');
      const refusal = { code: 'unknown-node', details: { node: 'worker-9' } };
      await expect(engine().kill(node)).rejects.toMatchObject(refusal);
      await expect(engine().stop(node, 100)).rejects.toMatchObject(refusal);
      await expect(engine().pause(node)).rejects.toMatchObject(refusal);
      await expect(engine().unpause(node)).rejects.toMatchObject(refusal);
      await expect(readLines(engine(), node, 10)).rejects.toMatchObject(refusal);
      await engine().remove(node, { keepVolume: false });
      await expect(engine().launch(spec('../worker'))).rejects.toMatchObject({ code: 'bad-request' });
      await expect(engine().address(ref('worker-1'), 'http')).rejects.toMatchObject({ code: 'bad-request' });
    });

    test('launches, reports, lists, measures, pauses, kills and removes a node, idempotently', async () => {
      const before = Date.now();
      await createCluster();
      const wanted = spec('datanode-1', 'datanode');
      const node = ref('datanode-1', 'datanode');
      await Promise.all([engine().launch(wanted), engine().launch(wanted)]);
      await waitForLine(engine(), wanted, 'start 1');
      await engine().launch(wanted);
      expect((await engine().list()).filter((found) => found.cluster === cluster)).toHaveLength(1);
      const started = await events.next('started', 'datanode-1');
      expect(started).toMatchObject({ ...node });
      expect(started.atMs).toBeGreaterThan(before - 1_000);
      const found = await find('datanode-1');
      expect(found).toMatchObject({ ...node, state: 'running', exitCode: null });
      expect(found?.startedAtMs).toBeGreaterThan(before - 1_000);
      expect(found?.startedAtMs).toBeLessThan(started.atMs + 1_000);
      expect(await engine().leftovers(cluster)).toMatchObject({ nodes: 1, volumes: 1 });
      if ((await engine().info()).lacksControlGroups !== true) await expectMeasured(engine(), node);
      await expectFollowedUntilAborted(engine(), node);

      const pauses = (await paused(node, node)) ? ['paused', 'unpaused'] : [];
      if (pauses.length > 0) {
        await events.next('paused', 'datanode-1');
        expect(await find('datanode-1')).toMatchObject({ state: 'paused' });
        await engine().unpause(node);
        await engine().unpause(node);
        await events.next('unpaused', 'datanode-1');
      }
      expect(await find('datanode-1')).toMatchObject({ state: 'running' });

      await engine().kill(node);
      await engine().kill(node);
      const exited = await events.next('exited', 'datanode-1');
      expect(exited).toMatchObject({ ...node, exitCode: 137, outOfMemory: false });
      expect(await find('datanode-1')).toMatchObject({ state: 'exited', exitCode: 137 });
      await expect(engine().pause(node)).rejects.toMatchObject({ code: 'engine-failed' });
      await engine().stop(node, 1_000);
      await engine().remove(node, { keepVolume: false });
      await engine().remove(node, { keepVolume: false });
      await events.next('removed', 'datanode-1');
      expect(events.types('datanode-1')).toEqual(['started', ...pauses, 'exited', 'removed']);
    });

    test('concurrently launched nodes exit with the right code when killed, stopped or crashing, even if paused', async () => {
      const stubborn = { env: { ORRERY_TEST_STUBBORN: '1' } };
      await Promise.all([
        launch(spec('worker-1')),
        launch(spec('worker-2')),
        launch(spec('worker-3', 'worker', stubborn)),
        engine().launch(spec('worker-4', 'worker', { env: { ORRERY_TEST_EXIT: '3' } })),
      ]);
      expect(await events.next('exited', 'worker-4')).toMatchObject({ exitCode: 3 });
      expect(await find('worker-4')).toMatchObject({ state: 'exited', exitCode: 3 });
      const followed = readLines(engine(), ref('worker-2'), 100, true);
      await paused(ref('worker-1'), ref('worker-2'));
      await Promise.all([
        engine().kill(ref('worker-1')),
        engine().stop(ref('worker-2'), 10_000),
        engine().stop(ref('worker-3'), real ? 1_000 : 10),
      ]);
      expect(await events.next('exited', 'worker-1')).toMatchObject({ exitCode: 137 });
      expect(await events.next('exited', 'worker-2')).toMatchObject({ exitCode: 0 });
      expect(await events.next('exited', 'worker-3')).toMatchObject({ exitCode: 137 });
      expect((await followed).map((line) => line.text)).toContainEqual(expect.stringContaining('asked to stop'));
    });

    test('a relaunched node keeps its log, and its volume until that is removed, even with a new environment', async () => {
      const node = ref('datanode-1', 'datanode');
      await launch(spec('datanode-1', 'datanode'), 1);
      await engine().kill(node);
      await launch(spec('datanode-1', 'datanode'), 2);
      expect(await find('datanode-1')).toMatchObject({ state: 'running', exitCode: null });
      await engine().kill(node);
      await launch(spec('datanode-1', 'datanode', { env: { ORRERY_TEST_PEER: 'localhost:1' } }), 3);
      await engine().stop(node, 10_000);
      await expectLogKept(engine(), node, 'start 3', mergesStreams ? 'stdout' : 'stderr');

      await engine().remove(node, { keepVolume: true });
      expect(await engine().leftovers(cluster)).toMatchObject({ nodes: 0, volumes: 1 });
      await launch(spec('datanode-1', 'datanode'), 4);
      await engine().remove(node, { keepVolume: false });
      expect(await engine().leftovers(cluster)).toMatchObject({ nodes: 0, volumes: 0 });
      await launch(spec('datanode-1', 'datanode'), 1);
    });

    test("a node's address is stable across its launch, and two nodes cannot publish the same port", async () => {
      const ports: PortName[] = ['http', 'frames', 'probe'];
      const ask = (role: 'master' | 'headnode') =>
        Promise.all(ports.map((port) => engine().address(ref(role, role), port)));
      const [headnode, master] = [await ask('headnode'), await ask('master')];
      expect(new Set(headnode).size).toBe(3);
      for (const address of headnode) expect(address).toMatch(/^[^\s:]+:[1-9]\d*$/);
      const http = await freePort();
      await launch(spec('master', 'master', { publish: { http } }));
      // With several hosts, send the request to the master from a node on a different host.
      const from = hostOf ? spec('worker-1') : spec('headnode', 'headnode');
      if (real) await expectReached(engine(), { http, from, master: ref('master', 'master') });
      await launch(spec('headnode', 'headnode'));
      expect(await ask('headnode')).toEqual(headnode);
      await engine().kill(ref('headnode', 'headnode'));
      expect(await ask('headnode')).toEqual(headnode);

      await expect(engine().launch(spec('headnode', 'headnode', { publish: { http } }))).rejects.toMatchObject({
        code: 'port-taken',
        details: { port: http },
      });
      await engine().kill(ref('master', 'master'));
      expect(await find('master')).toMatchObject({ state: 'exited' });
      await launch(spec('headnode', 'headnode', { publish: { http: await freePort() } }), 2);
      // A node that runs as a process listens on its published port itself.
      expect((await ask('headnode')).slice(1)).toEqual(headnode.slice(1));
      expect((await ask('master')).slice(1)).toEqual(master.slice(1));
    });

    test('removing a cluster removes all its resources and no others; clean removes everything', async () => {
      const other = { ...spec('datanode-1', 'datanode'), cluster: `${cluster}-b` };
      await createCluster(other.cluster);
      await Promise.all([launch(other), launch(spec('datanode-1', 'datanode')), launch(spec('worker-1'))]);
      const network = engine().kind === 'process' ? 0 : 1;
      expect(await engine().leftovers(cluster)).toEqual({ nodes: 2, networks: network, volumes: 1 });
      await engine().removeCluster(cluster, { keepVolumes: true });
      expect(await engine().leftovers(cluster)).toEqual({ nodes: 0, networks: 0, volumes: 1 });
      await engine().removeCluster(cluster, { keepVolumes: false });
      expect(await engine().leftovers(cluster)).toEqual({ nodes: 0, networks: 0, volumes: 0 });
      expect(await engine().leftovers(other.cluster)).toEqual({ nodes: 1, networks: network, volumes: 1 });
      expect(await engine().clean([cluster])).toMatchObject({ nodes: 0, volumes: 0 });
      expect(await engine().leftovers(other.cluster)).toEqual({ nodes: 1, networks: network, volumes: 1 });
      expect(await engine().clean()).toMatchObject({ nodes: 1, volumes: 1 });
      expect(await engine().leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
      expect(await engine().list()).toEqual([]);
    });
  });
}

async function expectMeasured(engine: ContainerEngine, node: NodeRef): Promise<void> {
  const abort = new AbortController();
  const seen = [];
  for await (const stats of engine.stats(node, abort.signal)) {
    seen.push(stats);
    if (seen.length === 2) abort.abort();
  }
  expect(seen).toHaveLength(2);
  for (const { cpuShare, memoryBytes } of seen) {
    expect(cpuShare).toBeGreaterThanOrEqual(0);
    expect(memoryBytes).toBeGreaterThan(1024 ** 2);
    expect(memoryBytes).toBeLessThan(128 * 1024 ** 2);
  }
}

async function expectFollowedUntilAborted(engine: ContainerEngine, node: NodeRef): Promise<void> {
  const abort = new AbortController();
  const lines: string[] = [];
  for await (const line of engine.logs(node, { tailLines: 100, follow: true, signal: abort.signal })) {
    lines.push(line.text);
    abort.abort();
  }
  expect(lines).toHaveLength(1);
}

/** Checks a stopped node's log: both streams, timestamps, and the line limit. */
async function expectLogKept(
  engine: ContainerEngine,
  node: NodeRef,
  start: string,
  errors: LogLine['stream'],
): Promise<void> {
  const all = await readLines(engine, node, 100);
  const out = all.filter((line) => line.stream === 'stdout').map((line) => line.text);
  expect(out).toEqual(
    expect.arrayContaining([expect.stringContaining(start), expect.stringContaining('asked to stop')]),
  );
  expect(all.findLast((line) => line.text.includes('stderr'))).toMatchObject({
    stream: errors,
    text: 'a word on stderr',
  });
  expect(all.some((line) => line.atMs !== null && Math.abs(line.atMs - Date.now()) < 60_000)).toBe(true);
  expect(await readLines(engine, node, 1)).toHaveLength(1);
  expect(await readLines(engine, node, 0)).toHaveLength(0);
}

/**
 * Asserts that this machine reaches the master at its published port, and that the node `from` reaches it at its
 * address.
 */
async function expectReached(
  engine: ContainerEngine,
  { http, from, master }: { http: number; from: NodeSpec; master: NodeRef },
): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${http}/`);
  expect(await response.json()).toMatchObject({ node: 'master', role: 'master' });
  const peer = await engine.address(master, 'probe');
  await engine.launch({ ...from, env: { ...from.env, ORRERY_TEST_PEER: peer } });
  await waitForLine(engine, from, 'peer is master');
}

/** Records the events of one cluster, so that tests can wait for them. */
class Recorder {
  readonly listening: Promise<void>;
  #seen: EngineEvent[] = [];
  #taken = new Set<EngineEvent>();
  #abort = new AbortController();
  #came = Promise.withResolvers<void>();
  #done: Promise<void>;

  constructor(engine: ContainerEngine, cluster: () => string) {
    const listening = Promise.withResolvers<void>();
    this.listening = listening.promise;
    this.#done = (async () => {
      for await (const event of engine.events(this.#abort.signal, listening.resolve)) {
        if (event.cluster !== cluster()) continue;
        this.#seen.push(event);
        this.#came.resolve();
        this.#came = Promise.withResolvers();
      }
    })();
  }

  /** The next unconsumed event of that type and node. The test timeout bounds the wait. */
  async next<Type extends EngineEvent['type']>(type: Type, node: string): Promise<EngineEvent & { type: Type }> {
    for (;;) {
      for (const event of this.#seen) {
        if (event.type !== type || event.node !== node || this.#taken.has(event)) continue;
        this.#taken.add(event);
        if (isType(event, type)) return event;
      }
      await this.#came.promise;
    }
  }

  types(node: string): EngineEvent['type'][] {
    return this.#seen.filter((event) => event.node === node).map((event) => event.type);
  }

  async close(): Promise<void> {
    this.#abort.abort();
    await this.#done;
  }
}

function isType<Type extends EngineEvent['type']>(
  event: EngineEvent,
  type: Type,
): event is EngineEvent & { type: Type } {
  return event.type === type;
}

async function readLines(
  engine: ContainerEngine,
  node: NodeRef,
  tailLines: number,
  follow = false,
): Promise<LogLine[]> {
  const lines: LogLine[] = [];
  const signal = new AbortController().signal;
  for await (const line of engine.logs(node, { tailLines, follow, signal })) lines.push(line);
  return lines;
}

async function waitForLine(engine: ContainerEngine, node: NodeRef, text: string): Promise<void> {
  const abort = new AbortController();
  let said = '';
  for await (const line of engine.logs(node, { tailLines: 1_000, follow: true, signal: abort.signal })) {
    said += `${line.text}\n`;
    if (line.text.includes(text)) return abort.abort();
  }
  throw new Error(`${node.node} ended without saying "${text}": ${said}`);
}
