import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePort, POOL } from '#containers/shared/free-port.testing.ts';
import { OrreryError } from '#protocol/errors.ts';
import { initialDesired } from '#core/cluster/reconcile/desired.ts';
import { findingInEnglish, summariseChecks, type CheckId } from '#core/shared/doctor/findings.ts';
import { FakeEngine } from '../shared/engine/fake-engine.testing.ts';
import { createClusterFiles } from '../cluster/supervisor/cluster-files.ts';
import { FakeCluster } from '../cluster/supervisor/fake-cluster.testing.ts';
import { startChecks, runPreflight, type DoctorOptions } from './doctor.ts';

const home = mkdtempSync(path.join(tmpdir(), 'orrery-doctor-'));
const files = createClusterFiles(home);
const options = (change: Partial<DoctorOptions> = {}): DoctorOptions => ({
  home,
  files,
  ports: POOL,
  ownPorts: [],
  ownCluster: null,
  // Most of these fake engines run no programs, so the test node never responds.
  trial: { limitMs: 100 },
  engine: () => Promise.resolve(new FakeEngine()),
  attempts: () => Promise.resolve([{ url: 'unix:///x', because: 'known socket', outcome: 'no such file' }]),
  ...change,
});
const found = async (id: CheckId, change?: Partial<DoctorOptions>) => {
  const check = (await Promise.all(startChecks(options(change)))).find((one) => one.id === id);
  return check && { ...check, found: findingInEnglish(check.found), fix: check.fix && findingInEnglish(check.fix) };
};

test('runs all checks, and each failed one has a fix', async () => {
  const checks = await Promise.all(startChecks(options()));
  expect(checks.map((check) => check.id)).toEqual([
    'node',
    'home',
    'disk',
    'memory',
    'cores',
    'docker',
    'engine',
    'clock',
    'cpu-limits',
    'image',
    'ports',
    'leftovers',
    'network-faults',
    'trial',
  ]);
  for (const check of checks) expect([check.id, check.ok === false]).toEqual([check.id, check.fix !== null]);
});

test('reports an engine clock that fell behind during sleep', async () => {
  const engine = new FakeEngine();
  const same = { engine: () => Promise.resolve(engine) };
  expect(await found('clock', same)).toMatchObject({ ok: 'unknown', found: 'it could not be read' });
  engine.time.record(1_000, 1_000);
  expect(await found('clock', same)).toMatchObject({ ok: true });
  engine.time.record(Date.now() - 3_600_000, Date.now());
  expect(await found('clock', { engine: () => Promise.resolve(engine) })).toMatchObject({
    ok: false,
    found: '3600 s behind this machine',
    fix: expect.stringContaining('Restart'),
  });
});

test('lists the Docker endpoints that were tried', async () => {
  expect(await found('docker')).toMatchObject({ ok: false, found: 'unix:///x (known socket): no such file' });
});

test('names the engine in use, and the user’s context that it replaces', async () => {
  const far = { url: 'ssh://ada@box', because: 'docker context far', outcome: 'it runs on another machine' };
  const here = { url: 'unix:///x', because: 'known socket', outcome: 'answers: Docker 28.5.2 (unix:///x)' };
  expect(await found('docker', { attempts: () => Promise.resolve([far, here]) })).toMatchObject({
    ok: true,
    found: 'Docker 28.5.2 (unix:///x), in place of ssh://ada@box (docker context far): it runs on another machine',
  });
});

test('checks that need an engine are inconclusive without one', async () => {
  const engine = () => Promise.reject(new OrreryError('engine-unavailable', { reason: 'none' }));
  for (const id of ['leftovers', 'memory', 'cores'] as const)
    expect(await found(id, { engine })).toMatchObject({ ok: 'unknown' });
  expect(await found('engine', { engine })).toMatchObject({ ok: false, found: 'no runtime is available' });
});

test('a check that throws or hangs is inconclusive', async () => {
  const attempts = () => Promise.reject(new Error('broken'));
  expect(await found('docker', { attempts })).toMatchObject({
    ok: 'unknown',
    found: expect.stringContaining('broken'),
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const hanging = found('docker', {
    engine: () => Promise.reject(new Error('none')),
    attempts: () => new Promise(() => {}),
  });
  vi.advanceTimersByTime(90_000);
  expect(await hanging).toMatchObject({ ok: 'unknown', found: 'the check did not finish within 90 s' });
});

test.each([
  [[true, true], 'pass'],
  [[true, 'unknown'], 'inconclusive'],
  [[false, 'unknown'], 'fail'],
  [[], 'inconclusive'],
] as const)('the checks %j add up to %s', (results, verdict) => {
  const checks = results.map((ok) => ({ id: 'node', ok, found: { text: 'finding.said' }, fix: null }) as const);
  expect(summariseChecks(checks).verdict).toBe(verdict);
});

test('reports the image before and after it is built', async () => {
  const engine = new FakeEngine();
  const same = { engine: () => Promise.resolve(engine) };
  expect((await found('image', same))?.found).toBe('not built yet; the first start builds it, 1 MiB');
  await engine.prepare(() => {});
  expect((await found('image', same))?.found).toBe('present, 1 MiB');
});

test('preflight suggests a cluster size, or reports that no engine responds', async () => {
  const engine = new FakeEngine();
  expect(await runPreflight(() => Promise.resolve(engine))).toMatchObject({
    cpus: 4,
    image: { present: false },
    offer: { workers: 3, datanodes: 4, small: false },
  });
  const none = await runPreflight(() => Promise.reject(new OrreryError('engine-unavailable', { reason: 'none' })));
  expect(none).toMatchObject({ engine: null, image: null });
});

test('fails on leftovers of earlier runs, but not on clusters of this panel or another', async () => {
  const engine = new FakeEngine();
  await engine.createCluster({ cluster: 'mine', run: 'r' });
  const own = { engine: () => Promise.resolve(engine), ownCluster: 'mine' };
  expect(await found('leftovers', own)).toMatchObject({ ok: true, found: 'none' });
  await engine.createCluster({ cluster: 'other', run: 'r' });
  expect(await found('leftovers', own)).toMatchObject({
    ok: true,
    found: 'nodes: 0, networks: 1, volumes: 0 of other Orrery instances, which are left alone',
  });
  const crashed = {
    cluster: 'other',
    run: 'r',
    name: null,
    secret: 'x'.repeat(16),
    engine: 'fake' as const,
    running: true,
  };
  const ports = { master: 1, headnode: 2 };
  files.save({ ...crashed, ports, coursePorts: [], desired: initialDesired({ worker: 0, datanode: 0 }) });
  expect(await found('leftovers', own)).toMatchObject({
    ok: false,
    found: 'nodes: 0, networks: 1, volumes: 0 (of stopped clusters)',
  });
  files.drop('other');
});

test('lists what an engine without cgroups cannot do', async () => {
  const engine = new FakeEngine();
  const info = { ...(await engine.info()), lacksControlGroups: true };
  engine.info = () => Promise.resolve(info);
  const limits = await found('cpu-limits', { engine: () => Promise.resolve(engine) });
  expect(limits).toMatchObject({
    ok: true,
    found: expect.stringContaining('resource limits, pausing and container stats are unavailable'),
  });
});

test('the disk check uses an ancestor if the data folder does not exist yet', async () => {
  expect(await found('disk', { home: path.join(home, 'not', 'yet') })).toMatchObject({ ok: true });
});

test('does not suggest fixing permissions if the user’s rootless Docker is just stopped', async () => {
  const attempts = () =>
    Promise.resolve([
      { url: 'unix:///home/ada/x', because: 'docker context mine', outcome: 'connect ECONNREFUSED' },
      { url: 'unix:///x', because: 'known socket', outcome: 'connect EACCES /var/run/docker.sock' },
    ]);
  expect((await found('docker', { attempts }))?.fix).toMatch(/^Start Docker/);
});

test('a missing data folder fails the check', async () => {
  expect(await found('home', { home: '/nowhere/at/all' })).toMatchObject({ ok: false });
});

test('suggests joining the docker group if access to the socket is denied', async () => {
  const attempts = () =>
    Promise.resolve([{ url: 'unix:///x', because: 'known socket', outcome: 'connect EACCES /var/run/docker.sock' }]);
  expect((await found('docker', { attempts }))?.fix).toContain('usermod -aG docker');
});

describe('the test node', () => {
  const prepared = async (fake: FakeCluster) => {
    await fake.engine.prepare(() => {});
    return { engine: () => Promise.resolve(fake.engine), trial: { limitMs: 30_000 } };
  };
  let fake: FakeCluster;
  beforeEach(() => {
    fake = new FakeCluster();
  });
  afterEach(() => fake.close());

  test('responds, and leaves nothing behind', async () => {
    expect(await found('trial', await prepared(fake))).toMatchObject({ ok: true });
    expect(await fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  });

  test('fails the check behind a proxy that responds with 502', async () => {
    const engine = new FakeEngine();
    await engine.prepare(() => {});
    const proxy = createServer((_, response) => response.writeHead(502).end());
    onTestFinished(() => void proxy.close());
    const port = await freePort();
    const ports = { from: port, to: port };
    const launch = engine.launch.bind(engine);
    engine.launch = async (spec) => {
      await once(proxy.listen(ports.to, '127.0.0.1'), 'listening');
      return launch(spec);
    };
    const trial = await found('trial', { engine: () => Promise.resolve(engine), ports, trial: { limitMs: 0 } });
    expect(trial).toMatchObject({ ok: false, found: expect.stringContaining('status 502') });
  });

  test('is inconclusive if cancelled', async () => {
    fake.crashing.add('headnode');
    const trial = await found('trial', { ...(await prepared(fake)), trial: { ending: AbortSignal.abort() } });
    expect(trial).toMatchObject({ ok: 'unknown', found: 'the check was cancelled' });
  });

  test('fails the check if its port is unreachable', async () => {
    fake.crashing.add('headnode');
    const trial = await found('trial', { ...(await prepared(fake)), trial: { limitMs: 100 } });
    expect(trial).toMatchObject({ ok: false, found: expect.stringContaining('ECONNREFUSED') });
    expect(trial?.fix).toContain('publishes ports on another host');
  });

  test.each([
    ['could not find an available, non-overlapping IPv4 address pool', 'docker network prune'],
    ['write /var/lib/docker/x: no space left on device', 'docker system df'],
    ['Range of CPUs is from 0.01 to 1.00, as there are only 1 CPUs available', '--engine process'],
  ])('fails the check with a fix if the engine rejects it: %s', async (reason, fix) => {
    fake.engine.failLaunch('headnode', new OrreryError('engine-failed', { reason }));
    const trial = await found('trial', await prepared(fake));
    expect(trial).toMatchObject({
      ok: false,
      found: expect.stringContaining(reason),
      fix: expect.stringContaining(fix),
    });
  });
});

test('the test node has a cluster file while it runs, so that the next panel can clean up after a crash', async () => {
  const engine = new FakeEngine();
  await engine.prepare(() => {});
  const launch = engine.launch.bind(engine);
  const recorded: string[] = [];
  engine.launch = (spec) => {
    recorded.push(...files.all().flatMap(({ cluster, running }) => (running ? [cluster] : [])));
    return launch(spec);
  };
  await found('trial', { engine: () => Promise.resolve(engine) });
  expect(recorded).toEqual([expect.stringMatching(/^doctor-/)]);
  expect(files.all()).toEqual([]);
});
