import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { COMPOSE_LABELS, nodeNames, withoutReplaced } from '#core/shared/services/container.ts';
import { readContainer, readProjects } from './docker-engine-project-container.ts';
import { EngineTime } from '../engine-time.ts';

test("parses a container's ports, addresses and health", () => {
  const inspected = {
    Id: 'abc',
    Name: '/shop_web_1',
    State: {
      Status: 'running',
      ExitCode: 0,
      OOMKilled: false,
      StartedAt: '2026-01-01T10:00:00Z',
      FinishedAt: '0001-01-01T00:00:00Z',
      Health: { Status: 'starting' },
    },
    Config: {
      Image: 'python:3',
      Labels: {
        'com.docker.compose.service': 'web',
        'com.docker.compose.container-number': '2',
        'com.docker.compose.depends_on':
          'db:service_healthy:false,seed:service_completed_successfully:true,cache:service_started:false',
      },
    },
    HostConfig: { NetworkMode: 'container:def' },
    NetworkSettings: {
      Networks: { shop_default: { IPAddress: '172.20.0.3', GlobalIPv6Address: 'fd00:a::0003' } },
      Ports: { '8000/tcp': ['18080', '18080', '18081'].map((HostPort) => ({ HostPort })), '53/udp': null },
    },
  };
  expect(readContainer(inspected as unknown as Docker.ContainerInspectInfo, new EngineTime())).toMatchObject({
    containerName: 'shop_web_1',
    service: 'web',
    number: 2,
    state: 'running',
    startedAtMs: Date.parse('2026-01-01T10:00:00Z'),
    finishedAtMs: 0,
    healthy: false,
    networkOf: 'def',
    // Normalised to the format in which the taps report addresses.
    addresses: ['172.20.0.3', 'fd00:a:0:0:0:0:0:3'],
    facts: {
      addresses: ['172.20.0.3', 'fd00:a::0003'],
      ports: [
        { container: 8000, protocol: 'tcp', host: 18_080 },
        { container: 8000, protocol: 'tcp', host: 18_081 },
      ],
      dependsOn: [
        { service: 'db', until: 'healthy' },
        { service: 'seed', until: 'finished' },
        { service: 'cache', until: 'started' },
      ],
    },
  });
});

test.each([
  [
    '% Total  % Received\ncurl: (7) Failed to connect to localhost port 80\n',
    'curl: (7) Failed to connect to localhost port 80',
  ],
  ['', 'exit code 1'],
])('parses the output of a failing health check: “%s”', (Output, unhealthy) => {
  const inspected = {
    Name: '/db',
    State: {
      Status: 'running',
      Health: {
        Status: 'unhealthy',
        Log: [
          { ExitCode: 0, Output: 'ok' },
          { ExitCode: 1, Output },
        ],
      },
    },
    Config: { Labels: {} },
    HostConfig: {},
    NetworkSettings: {},
  };
  expect(readContainer(inspected as unknown as Docker.ContainerInspectInfo, new EngineTime())).toMatchObject({
    healthy: false,
    unhealthy,
  });
});

test.each([undefined, { Status: 'none' }, { Status: '' }])(
  'without a health check a container is neither healthy nor unhealthy (%o)',
  (Health) => {
    const found = { Name: '/db', State: { Health }, Config: { Labels: {} }, HostConfig: {}, NetworkSettings: {} };
    expect(readContainer(found as unknown as Docker.ContainerInspectInfo, new EngineTime()).healthy).toBeNull();
  },
);

test('merges the Compose files of a project that was started in several steps', () => {
  const container = (project: string, files: string, State = 'running') => ({
    State,
    Labels: {
      'com.docker.compose.project': project,
      'com.docker.compose.project.config_files': files,
      'com.docker.compose.project.environment_file': '/lab/prod.env',
    },
  });
  const containers = [container('lab', 'c.yml'), container('lab', 'd.yml,e.yml', 'exited'), container('a', 'c.yml')];
  expect(readProjects(containers)).toMatchObject([
    { name: 'a', files: ['c.yml'], running: 1, containers: 1 },
    { name: 'lab', files: ['c.yml', 'd.yml', 'e.yml'], envFiles: ['/lab/prod.env'], running: 1, containers: 2 },
  ]);
});

test('a pre_start hook is not mistaken for its service', () => {
  const { project, service, number, folder } = COMPOSE_LABELS;
  const shared = { [project]: 'shop', [service]: 'api' };
  const found = [
    { Id: 'hook', Name: '/shop-api-pre_start-0', State: 'running', Labels: shared },
    { Id: 'api', Name: '/shop-api-1', State: 'created', Labels: { ...shared, [number]: '1', [folder]: '/srv/shop' } },
  ];
  const containers = found.map(({ Id, Name, State, Labels }) => {
    const inspected = { Id, Name, State: { Status: State }, Config: { Labels }, HostConfig: {}, NetworkSettings: {} };
    return readContainer(inspected as unknown as Docker.ContainerInspectInfo, new EngineTime());
  });
  expect(Object.fromEntries(nodeNames(withoutReplaced(containers)))).toEqual({
    api: 'api',
    hook: 'shop-api-pre_start-0',
  });
  expect(readProjects(found)).toMatchObject([{ name: 'shop', folder: '/srv/shop' }]);
});
