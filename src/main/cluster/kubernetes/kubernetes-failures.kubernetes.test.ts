/** What goes wrong between Orrery and a real Kubernetes: broken connections, logins, permissions, pods that cannot start. */
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { findingInEnglish } from '#core/shared/doctor/findings.ts';
import type { ContainerEngine, EngineEvent, NodeSpec } from '../../shared/engine/engine.ts';
import { FakeEngine } from '../../shared/engine/fake-engine.testing.ts';
import { createClusterFiles } from '../supervisor/cluster-files.ts';
import { checkKubernetes } from './kubernetes-checks.ts';
import { KubernetesEngine } from './kubernetes-engine.ts';
import { stubEngine } from './stub-engine.testing.ts';
import { testNamespace, type TestNamespace } from './test-cluster.testing.ts';

const spec = (node: string, role: NodeSpec['role'], more: Partial<NodeSpec> = {}): NodeSpec => ({
  cluster: 'lab',
  run: 'run-1',
  node,
  role,
  env: { ORRERY_NODE: node, ORRERY_ROLE: role },
  limits: { memoryBytes: 128 * 1024 ** 2, cpus: 1, pids: 64 },
  ...more,
});

/** Puts a proxy on loopback between the namespace's user and the API server. */
async function throughProxy(namespace: TestNamespace) {
  const sockets = new Set<Socket>();
  const proxy = { server: '', isDown: false, cut: () => sockets.forEach((socket) => socket.destroy()) };
  const listener = createServer((client) => {
    if (proxy.isDown) return void client.destroy();
    const upstream = connect(Number(namespace.server.port), namespace.server.hostname);
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from);
      from
        .on('error', () => undefined)
        .on('close', () => to.destroy())
        .pipe(to);
    }
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  proxy.server = `https://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  await namespace.writeKubeconfig({ server: proxy.server });
  onTestFinished(() => {
    listener.close();
    proxy.cut();
  });
  return proxy;
}

async function withStubs(namespace: TestNamespace): Promise<ContainerEngine> {
  const { engine, end } = await stubEngine(namespace);
  onTestFinished(end);
  return engine;
}

/** An engine that takes `image` for delivered, as on Docker Desktop, and for built for `architecture`. */
async function withImage(namespace: TestNamespace, image: string, architecture?: string): Promise<ContainerEngine> {
  const { server } = await throughProxy(namespace);
  await namespace.writeKubeconfig({ server, context: 'docker-desktop' });
  const docker = new FakeEngine();
  const info = await docker.info();
  Object.assign(docker, { prepare: async () => image, info: async () => ({ ...info, architecture }) });
  const env = { KUBECONFIG: namespace.kubeconfig };
  const engine = new KubernetesEngine({ choice: {}, env, docker: async () => docker });
  onTestFinished(async () => {
    await engine.clean();
    await engine.close();
  });
  return engine;
}

test('a watch and a port forward survive cut connections, an outage and an expired login', async () => {
  const namespace = await testNamespace();
  const proxy = await throughProxy(namespace);
  const engine = await withStubs(namespace);
  const http = await freePort();
  await Promise.all([
    engine.launch(spec('master', 'master', { publish: { http } })),
    engine.launch(spec('worker-1', 'worker')),
  ]);
  const status = () => fetch(`http://127.0.0.1:${http}/`).then((response) => response.status, String);
  await expect.poll(status).toBe(200);

  const events: EngineEvent[] = [];
  const listening = Promise.withResolvers<void>();
  const ended = (async () => {
    for await (const event of engine.events(new AbortController().signal, listening.resolve)) events.push(event);
  })().catch((error: unknown) => error);
  await listening.promise;
  proxy.cut();
  await namespace.kubectl('delete', 'pod', 'orrery-lab-worker-1');
  await expect.poll(() => events.at(-1)).toMatchObject({ type: 'removed', node: 'worker-1' });
  await expect.poll(status).toBe(200);

  proxy.isDown = true;
  proxy.cut();
  expect(await ended).toMatchObject({ code: 'kubernetes-unreachable' });
  expect(await status()).not.toBe(200);
  await namespace.writeKubeconfig({ server: proxy.server, token: 'expired' });
  proxy.isDown = false;
  await expect.poll(() => engine.list().catch((error: unknown) => error)).toMatchObject({ code: 'kubernetes-login' });
  await namespace.writeKubeconfig({ server: proxy.server });
  await expect.poll(status).toBe(200);
  expect(await engine.list()).toMatchObject([{ node: 'master', state: 'running' }]);
});

test("objects without Orrery's labels, and exported ones, are neither used nor removed", async () => {
  const namespace = await testNamespace();
  const engine = await withImage(namespace, 'unused');
  await namespace.kubectl('create', 'service', 'clusterip', 'orrery-lab-master', '--tcp=80');
  await namespace.kubectl('label', 'service', 'orrery-lab-master', 'dev.orrery.cluster=lab');
  await expect(engine.createCluster({ cluster: 'lab', run: 'run-1' })).rejects.toThrow(/was not created by Orrery/);
  await engine.clean();
  expect(await namespace.kubectl('get', 'services', '-o', 'name')).toBe('service/orrery-lab-master');
});

test('a pod that cannot start fails its launch with the cause', async () => {
  const [absent, foreign, full] = await Promise.all([testNamespace(), testNamespace(), testNamespace()]);
  const image = `${absent.target.registry}/absent:1`;
  const [pulling, mismatched, crowded] = await Promise.all([
    withImage(absent, image),
    withImage(foreign, image, 's390x'),
    withImage(full, image),
  ]);
  // No volume can satisfy this claim.
  await full.create({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'orrery-lab-master', labels: { 'dev.orrery.cluster': 'lab', 'dev.orrery.run': 'run-1' } },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Pi' } } },
  });
  await Promise.all([
    expect(pulling.launch(spec('worker-1', 'worker'))).rejects.toMatchObject({ code: 'image-not-pulled' }),
    expect(mismatched.launch(spec('worker-1', 'worker'))).rejects.toMatchObject({ code: 'wrong-architecture' }),
    expect(crowded.launch(spec('master', 'master'))).rejects.toThrow(
      /cannot be scheduled: .*persistent volumes to bind/,
    ),
  ]);
});

test('the doctor names a missing permission or an expired login, and changes nothing', async () => {
  const namespace = await testNamespace('view');
  const docker = new FakeEngine();
  const failures = async (): Promise<string> => {
    const files = createClusterFiles(mkdtempSync(`${tmpdir()}/orrery-doctor-`));
    const env = { KUBECONFIG: namespace.kubeconfig };
    const checks = await Array.fromAsync(
      checkKubernetes({ choice: namespace.target, files, env, engineFor: async () => docker }),
    );
    expect(checks.map(({ id }) => id)).not.toContain('image');
    const failed = checks.filter(({ ok }) => ok !== true);
    return failed
      .map(({ id, found, fix }) => `${id}: ${findingInEnglish(found)} ${fix && findingInEnglish(fix)}`)
      .join('\n');
  };
  expect(await failures()).toMatch(/^permissions: .*create, delete, patch on pods;.*Ask for the edit role/);
  await namespace.writeKubeconfig({ token: 'expired' });
  expect(await failures()).toMatch(/^context: The login to context test has expired.*Log in again/);
});
