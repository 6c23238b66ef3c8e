import { describe, expect, test } from 'vitest';
import type { DataMount, OriginalContainer } from '../../../shared/services/original.ts';
import { englishText } from '../../resilience/texts/texts.ts';
import { modelText, readModel, withServices, type ComposeModel, type ServiceModel } from './compose-model.ts';
import { buildFile, copyFile } from './copy-file.ts';
import { copyMounts, sourcesToCopy, type CopyVolume } from './layout.ts';
import { missingNetworks } from './networks.ts';
import { copyPorts } from './ports.ts';
import { planOf, type Processes } from './plan.ts';
import { dispensableAmong, hostAccessOf, refusalsOf } from './refusals.ts';
import { copiedServices, launchOf, type CopiedService, type Original } from './services.ts';

const container = (service: string, facts: Partial<OriginalContainer> = {}): OriginalContainer => ({
  id: service,
  name: `shop-${service}-1`,
  service,
  isOneOff: false,
  state: 'running',
  isRemovedAtStop: false,
  imageName: 'node',
  imageId: 'sha256:1',
  hostname: 'c0ffee',
  env: {},
  command: [],
  entrypoint: [],
  healthTest: [],
  healthGraceMs: 30_000,
  graceMs: 10_000,
  mounts: [],
  tmpfs: [],
  ports: [],
  addresses: [],
  endpoints: [],
  execs: [],
  startedAt: '',
  dependsOn: [],
  joins: [],
  ...facts,
});
const originalOf = (model: Omit<ComposeModel, 'name'>, found: Partial<Original> = {}): Original => ({
  model: { name: 'shop', ...model },
  containers: [],
  volumes: [],
  networks: [],
  isAsRunning: false,
  ...found,
});
const NO_NETWORKS = { networks: [], ports: [], nameServers: new Map<string, string>() };
const folder = (source: string, target: string, isWritable = true): DataMount => ({
  kind: 'folder',
  source,
  target,
  isWritable,
});
const refusals = (original: Original): string[] => refusalsOf(original, copiedServices(original)).map(englishText);
const only = (model: ServiceModel, running: OriginalContainer): CopiedService => ({
  name: 'web',
  model,
  image: 'node',
  replicas: 1,
  containers: [running],
  single: running,
  mounts: [],
});

test('dollar signs survive reading and writing a model', () => {
  const model: ComposeModel = { name: 'shop', services: { web: { command: ['echo $$ $HOME ${A}'] } } };
  expect(modelText(model)).toContain('echo $$$$ $$HOME $${A}');
  expect(readModel(modelText(model).split('\n'))).toEqual(model);
});

describe('the layout', () => {
  const layout = (mounts: DataMount[][], missing: string[] = []) => {
    const volumes = sourcesToCopy(mounts.flat(), ({ source }) => !missing.includes(source)).map(
      (source, index): CopyVolume => ({
        ...source,
        name: `v${index}`,
        content: missing.includes(source.source) ? 'missing' : 'folder',
      }),
    );
    return mounts.map((own) =>
      copyMounts(own, volumes).map(
        ({ source, subpath = '', target, isWritable }) => `${source}:${subpath}:${target}:${isWritable ? 'rw' : 'ro'}`,
      ),
    );
  };

  test('containers that share files still do', () => {
    expect(
      layout([[folder('/p', '/app')], [folder('/p/uploads', '/www', false)], [folder('/p2', '/x', false)]]),
    ).toEqual([['v0::/app:rw'], ['v0:uploads:/www:ro'], ['/p2::/x:ro']]);
    expect(layout([[folder('/p', '/app', false)], [folder('/p/data', '/data')]])).toEqual([
      ['/p::/app:ro', 'v0::/app/data:ro'],
      ['v0::/data:rw'],
    ]);
  });

  test('a folder that Docker would create is an empty volume, and a device is never writable', () => {
    expect(
      layout([[folder('/p', '/app'), folder('/p/new', '/new', false), folder('/dev/null', '/app/.env')]], ['/p/new']),
    ).toEqual([['v0::/app:rw', 'v1::/new:ro', '/dev/null::/app/.env:ro']]);
  });

  test('a folder that Docker Desktop reports as a hash is taken from the file', () => {
    const web: ServiceModel = { volumes: [{ type: 'bind', source: '/p', target: '/app' }] };
    const mounts = [folder('/run/desktop/mnt/host/wsl/docker-desktop-bind-mounts/Ubuntu/c0ffee', '/app')];
    const original = originalOf(
      { services: { web } },
      { containers: [container('web', { mounts })], isAsRunning: true },
    );
    expect(copiedServices(original)[0]?.mounts).toEqual([folder('/p', '/app')]);
  });

  test('a volume that is a folder of the host is copied from there before it exists', () => {
    const volumes = { data: { name: 'shop_data', driver_opts: { type: 'none', o: 'bind', device: '/srv/data' } } };
    const original = originalOf({
      services: { db: { volumes: [{ type: 'volume', source: 'data', target: '/d/' }] } },
      volumes,
    });
    expect(copiedServices(original)[0]?.mounts).toMatchObject([folder('/srv/data', '/d')]);
  });
});

describe('refusals', () => {
  const bind = (source: string, read_only: boolean): ServiceModel => ({
    volumes: [{ type: 'bind', source, target: '/x', read_only }],
  });
  test.each<[ServiceModel, string]>([
    [{ network_mode: 'host' }, 'web uses network_mode: host'],
    [{ pid: 'container:other' }, 'pid: container:other'],
    [{ privileged: true }, 'privileged'],
    [{ devices: [{}] }, 'devices'],
    [{ volumes_from: ['container:old'] }, 'volumes_from: container:old'],
    [bind('/var/run/docker.sock', true), 'web mounts /var/run/docker.sock'],
    [bind('/run/postgresql', true), 'web mounts /run/postgresql'],
    [bind('/', false), 'web mounts /,'],
    [{ environment: { URL: 'postgres://me:s@cret@db.example.com:5432/a' } }, 'a store at db.example.com (URL)'],
    [{ environment: { URL: 'jdbc:mysql://host.docker.internal/a' } }, 'host.docker.internal'],
    [{ environment: { URL: 'mongodb://db:1,10.1.2.3:2/a' } }, '10.1.2.3'],
    [{ environment: { WORDPRESS_DB_HOST: 'a.example.com:3306' } }, 'a.example.com'],
    [{ environment: { POSTGRES_SERVER: 'a.example.com' } }, 'a.example.com'],
    [{ environment: { Default: 'Server=tcp:a.example.com,1433;Initial Catalog=shop' } }, 'a.example.com'],
    [{ environment: { DSN: 'dbname=shop host=a.example.com' } }, 'a.example.com'],
    [{ environment: { DSN: 'me:secret@tcp(a.example.com:3306)/shop' } }, 'a.example.com'],
    [
      { environment: { DSN: 'tcp(a.example.com:3306)' }, ports: [{ target: 3306, published: '3306' }] },
      'a.example.com',
    ],
    [{ environment: { Default: 'Data Source=a.example.com;Initial Catalog=shop' } }, 'a.example.com'],
    [{ environment: { ADVERTISER_DB_URL: 'postgres://a.example.com/ads' } }, 'a.example.com'],
    [{ environment: { ADVERTISE_DSN: 'tcp(a.example.com:3306)/ads' } }, 'a.example.com'],
    [{ environment: { BROKERS: 'db:9092,a.example.com:9092' } }, 'a.example.com'],
    [{ environment: { PGHOST: 'central' }, networks: { outer: null } }, 'a store at central'],
  ])('%j', (web, expected) => {
    const original = originalOf({ services: { web, db: {} }, networks: { outer: { external: true } } });
    expect(refusals(original)).toEqual([expect.stringContaining(expected)]);
  });

  test.each<ServiceModel>([
    { network_mode: 'service:db' },
    bind('/proc', true),
    bind('/var/log/shop', false),
    {
      environment: {
        A: 'postgres://me@db/a',
        B: 'redis://localhost',
        C: 'redis://unused',
        D: 'mysql://db.internal',
        E: null,
      },
    },
    { environment: { A: 'Host=db;Database=shop', B: '--host=a.example.com', C: 'redis://first.last:5432@db' } },
    { environment: { KAFKA_ADVERTISED_LISTENERS: 'OUTER://10.1.2.3:9092', Default: 'Server=.;Database=shop' } },
    { environment: { LISTENERS: 'OUTER://host.docker.internal:9092' }, ports: [{ target: 9092, published: '9092' }] },
    { environment: { SMTP_HOST: 'mail.example.com', API: 'https://api.example.com', DB_HOST: '/tmp/sockets' } },
  ])('none for %j', (web) => {
    const db = { networks: { default: { aliases: ['db.internal'] } } };
    expect(refusals(originalOf({ services: { web, db } }))).toEqual([]);
  });

  test.each<[string, Record<string, ServiceModel>, string[]]>([
    ['nothing needs it', { web: {}, proxy: { privileged: true } }, ['proxy']],
    ['the application needs it', { web: { links: ['proxy'] }, proxy: { privileged: true } }, []],
    [
      'only another such service needs it',
      { web: {}, a: { ipc: 'host', links: ['b'] }, b: { ipc: 'host' } },
      ['a', 'b'],
    ],
    ['a needed one needs it', { web: { links: ['a'] }, a: { ipc: 'host', links: ['b'] }, b: { ipc: 'host' } }, []],
    ['no other would be left', { web: { privileged: true } }, []],
  ])('a service that reaches the host, if %s', (_, services, leftOut) => {
    const all = copiedServices(originalOf({ services }));
    const unsafe = all.filter((one) => hostAccessOf(one).length > 0);
    expect(dispensableAmong(all, unsafe).map(({ name }) => name)).toEqual(leftOut);
  });

  test('containers that a stop would remove or change, and volumes that cannot be read yet', () => {
    const web: ServiceModel = { volumes: [{ type: 'volume', source: 'nfs', target: '/d' }] };
    const containers = [
      container('web', { state: 'paused' }),
      container('gone'),
      container('web', { name: 'run', isOneOff: true }),
    ];
    const original = originalOf(
      { services: { web }, volumes: { nfs: { name: 'nfs', driver_opts: { type: 'nfs' } } } },
      { containers },
    );
    expect(refusals(original).map((line) => line.split(/[,.]/)[0])).toEqual([
      'shop-web-1 is paused',
      'shop-gone-1 runs in the project',
      'run runs in the project',
      'The volume nfs of web does not exist yet',
    ]);
  });
});

test('the plan names what the copy lacks and a stop loses, and refuses a small disk', () => {
  const redis = (name: string, ...command: string[]) => container(name, { command: ['redis-server', ...command] });
  const containers = [
    redis('cache', '--save', ''),
    redis('queue', '--save', '', '--appendonly', 'yes'),
    redis('plain'),
    container('db', { tmpfs: ['/data'] }),
  ];
  const processes = new Map([
    ...['cache', 'queue', 'plain'].map((id) => [id, { commandLines: ['redis-server *:6379'], execs: [] }] as const),
    ['db', { commandLines: [], execs: [{ command: ['/app/artisan', 'queue:work'], user: '' }] }] as const,
  ] as [string, Processes][]);
  const plan = (freeBytes: number, canFreeze = true) =>
    planOf(originalOf({ services: {} }, { containers }), [], {
      bytes: 1e9,
      freeBytes,
      stopReason: canFreeze ? null : 'runtime',
      processes,
      refusals: [],
    });
  expect(plan(2e9).notes.map(englishText)).toEqual([
    'shop is paused while its data is copied, and while Orrery learns requests at its ports: cache, db, plain, queue',
    'The copy of cache starts without what Redis has only in memory',
    'The copy of db starts with an empty tmpfs at /data',
    'The copy of db also runs artisan, which was started with exec',
    'The copy of shop takes 1.00 GB, and is deleted afterwards',
  ]);
  expect(plan(2e9).losses).toEqual([]);
  expect(plan(2e9, false).losses.map(englishText)).toEqual([
    'Stopping cache loses what Redis has only in memory',
    'Stopping db empties its tmpfs at /data',
    'Stopping db ends artisan, which was started with exec',
  ]);
  expect(plan(2e9).refusals).toEqual([]);
  expect(plan(1.1e9).refusals.map(englishText)).toEqual([
    'The copy needs 1.36 GB on Docker’s disk, which has 1.10 GB free',
  ]);
});

test('the copy runs what runs, or after an update what the file says, even on a snapshot', () => {
  const base = { id: '', layers: '', env: { PATH: '/bin' }, command: ['serve'], entrypoint: [] };
  const running = container('web', { env: { PATH: '/bin', MODE: 'old', REMOVED: '1' }, command: ['debug'] });
  const launch = (isAsRunning: boolean) =>
    launchOf(only({ environment: { MODE: 'new', ADDED: '1' } }, running), { name: '', base }, isAsRunning);
  expect(launch(true)).toEqual({
    environment: { MODE: 'old', REMOVED: '1', ADDED: null },
    command: ['debug'],
    entrypoint: null,
  });
  expect(launch(false)).toEqual({
    environment: { MODE: 'new', REMOVED: null, ADDED: '1' },
    command: ['serve'],
    entrypoint: null,
  });
});

test('the copy is known by the ports that the original has', () => {
  const has = (target: number, published: string) => ({
    target,
    protocol: 'tcp',
    published,
    address: '',
    isRandom: false,
  });
  const service = only(
    { ports: [{ target: 80 }, { target: 81, published: '8001' }] },
    container('web', { ports: [has(80, '32770'), has(81, '9001')] }),
  );
  const originals = (isAsRunning: boolean) => copyPorts('copy', [service], isAsRunning).map(({ original }) => original);
  expect([originals(true), originals(false)]).toEqual([
    [32770, 9001],
    [32770, 8001],
  ]);
});

test('the copy’s health is checked each second while it starts, unless that is its first start', () => {
  const healthcheckOf = (healthcheck: object, state: OriginalContainer['state'], hasStartInterval = true) => {
    const services = [only({ healthcheck }, container('web', { state, healthTest: ['CMD', 'true'] }))];
    const parts = {
      name: 'copy',
      labels: {},
      services,
      images: new Map(),
      volumes: [],
      mountPoints: null,
      ...NO_NETWORKS,
    };
    return copyFile(originalOf({ services: {} }), { ...parts, hasStartInterval }).services['web']?.healthcheck;
  };
  expect(healthcheckOf({}, 'exited')).toEqual({ start_period: '30000ms', start_interval: '1s' });
  expect(healthcheckOf({ start_period: '4m' }, 'running')).toEqual({ start_period: '4m', start_interval: '1s' });
  expect([healthcheckOf({}, 'created'), healthcheckOf({}, 'running', false)]).toEqual([{}, {}]);
  expect(healthcheckOf({ disable: true }, 'running')).toEqual({ disable: true });
});

test('the copy’s file shares no name with the original, and a build overwrites none of its tags', () => {
  const web: ServiceModel = {
    container_name: 'web',
    image: 'shop',
    build: { tags: ['shop:1'] },
    logging: { driver: 'awslogs' },
    networks: { default: null },
  };
  const original = originalOf(
    { services: { web }, networks: { default: { name: 'shop_net' } } },
    { networks: [{ name: 'shop_net', subnets: [] }] },
  );
  const parts = {
    name: 'copy',
    labels: {},
    services: copiedServices(original),
    volumes: [],
    mountPoints: null,
    ...NO_NETWORKS,
  };
  const file = copyFile(original, { ...parts, images: new Map([['web', { name: 'copy/web', base: null }]]) });
  expect(modelText(file)).not.toMatch(/shop|container_name|awslogs|build/);
  expect(file.services['web']?.networks).toEqual({ default: { aliases: ['web'] } });
  expect(JSON.stringify(buildFile(original, parts, new Map([['web', 'copy/web']])).services)).not.toContain('shop');
});

test('the copy joins no network of the user’s, publishes no port, and has no restart policy of Docker’s', () => {
  const services: Record<string, ServiceModel> = {
    api: {
      restart: 'unless-stopped',
      ports: [{ target: 80, published: '8000' }],
      networks: { fixed: null, shared: null },
      environment: { PRIMARY: '172.30.0.5:6379', OTHER: '172.31.0.5', VERSION: '172.30.0.5.1' },
    },
    cache: {
      networks: { fixed: { ipv4_address: '172.30.0.5' } },
      deploy: { restart_policy: { condition: 'on-failure', max_attempts: 3 } },
    },
    old: { network_mode: 'bridge' },
  };
  const fixed = { name: 'shop_fixed', ipam: { config: [{ subnet: '172.30.0.0/24' }] } };
  const original = originalOf(
    { services, networks: { fixed, shared: { name: 'proxy', external: true } } },
    { networks: [{ name: 'taken', subnets: ['10.255.255.0/25'] }] },
  );
  const copied = copiedServices(original);
  const networks = missingNetworks(original, copied, { copy: 'copy', known: [] });
  const nameServers = new Map([['fixed', '10.255.254.254']]);
  const parts = { name: 'copy', labels: {}, services: copied, images: new Map(), volumes: [], mountPoints: null };
  const file = copyFile(original, { ...parts, networks, nameServers, ports: [] });
  expect(Object.values(file.networks ?? {}).map(({ name }) => name)).toEqual([
    'copy_fixed',
    'copy_shared',
    'copy_docker-bridge',
  ]);
  expect(file.services).toMatchObject({
    api: {
      restart: 'no',
      labels: { 'dev.orrery.copy.restart': 'unless-stopped' },
      dns: ['10.255.254.254'],
      environment: { PRIMARY: '10.255.254.5:6379', OTHER: '172.31.0.5', VERSION: '172.30.0.5.1' },
    },
    cache: {
      networks: { fixed: { ipv4_address: '10.255.254.5' } },
      labels: { 'dev.orrery.copy.restart': 'on-failure:3' },
    },
    old: { networks: { 'docker-bridge': {} } },
  });
  expect(modelText(file)).not.toMatch(/"ports"|network_mode|restart_policy/);
  expect(missingNetworks(original, copied, { copy: 'copy', known: networks })).toEqual([]);
});

test('a service of an inactive profile brings the jobs that it requires', () => {
  const services = {
    api: { depends_on: { seed: {}, metrics: { required: false } } },
    migrate: {},
    seed: { depends_on: { migrate: {} } },
    metrics: {},
  };
  const kept = withServices({ name: 'shop', services }, ['api']).services;
  expect([Object.keys(kept), kept['api']]).toEqual([['api', 'migrate', 'seed'], { depends_on: { seed: {} } }]);
});
