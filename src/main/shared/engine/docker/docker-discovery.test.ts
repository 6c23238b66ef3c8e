import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { discoverDocker, dockerEnvironment, namedDocker } from './docker-discovery.ts';
import type { DiscoveryContext } from './docker-discovery.ts';

function world(more: Partial<DiscoveryContext> & { files?: Record<string, string> } = {}): DiscoveryContext {
  const files = more.files ?? {};
  return {
    env: {},
    home: '/home/ada',
    platform: 'linux',
    userId: 1000,
    exists: (file) => file in files,
    read: (file) => files[file] ?? null,
    ...more,
  };
}

const colimaId = createHash('sha256').update('colima').digest('hex');
const colima = {
  '/home/ada/.docker/config.json': '{"currentContext":"colima"}',
  [`/home/ada/.docker/contexts/meta/${colimaId}/meta.json`]:
    '{"Name":"colima","Endpoints":{"docker":{"Host":"unix:///home/ada/.colima/default/docker.sock"}}}',
};

describe('discovery of a Docker engine', () => {
  test('DOCKER_HOST is the only candidate when it is set', () => {
    const found = discoverDocker(
      world({ env: { DOCKER_HOST: 'tcp://10.0.0.7' }, files: { ...colima, '/var/run/docker.sock': '' } }),
    );
    expect(found.candidates).toEqual([
      { url: 'tcp://10.0.0.7', target: { host: '10.0.0.7', port: 2375, tls: null }, because: 'DOCKER_HOST' },
    ]);
  });

  test('DOCKER_HOST with TLS reads the certificates', () => {
    const found = discoverDocker(
      world({
        env: { DOCKER_HOST: 'tcp://box:2400', DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/certs' },
        files: { '/certs/ca.pem': 'CA', '/certs/cert.pem': 'CERT', '/certs/key.pem': 'KEY' },
      }),
    );
    expect(found.candidates[0]?.target).toEqual({
      host: 'box',
      port: 2400,
      tls: { ca: 'CA', cert: 'CERT', key: 'KEY' },
    });
  });

  test('rejects an engine behind ssh, with the reason', () => {
    const found = discoverDocker(world({ env: { DOCKER_HOST: 'ssh://ada@box' } }));
    expect(found.candidates).toEqual([]);
    expect(found.rejected[0]?.reason).toContain('another machine');
  });

  test('the current context comes before known sockets, without duplicates', () => {
    const found = discoverDocker(
      world({ files: { ...colima, '/var/run/docker.sock': '', '/home/ada/.colima/default/docker.sock': '' } }),
    );
    expect(found.candidates.map(({ url, because }) => [url, because])).toEqual([
      ['unix:///home/ada/.colima/default/docker.sock', 'docker context colima'],
      ['unix:///var/run/docker.sock', 'known socket (Docker Engine)'],
    ]);
  });

  test('DOCKER_CONTEXT overrides the configured context', () => {
    const found = discoverDocker(world({ env: { DOCKER_CONTEXT: 'default' }, files: colima }));
    expect(found.candidates).toEqual([]);
  });

  test('an empty DOCKER_CONTEXT is ignored', () => {
    const found = discoverDocker(world({ env: { DOCKER_CONTEXT: '' }, files: colima }));
    expect(found.candidates.map(({ because }) => because)).toEqual(['docker context colima']);
  });

  test('rejects an unknown DOCKER_CONTEXT by name, without falling back to another engine', () => {
    const files = { ...colima, '/var/run/docker.sock': '' };
    const found = discoverDocker(world({ env: { DOCKER_CONTEXT: 'colina' }, files }));
    expect(found).toEqual({
      candidates: [],
      rejected: [{ url: 'colina', because: 'docker context colina', reason: 'there is no such docker context' }],
    });
  });

  test('a DOCKER_CONTEXT that exists is the only candidate', () => {
    const files = { ...colima, '/var/run/docker.sock': '' };
    const found = discoverDocker(world({ env: { DOCKER_CONTEXT: 'colima' }, files }));
    expect(found.candidates.map(({ because }) => because)).toEqual(['docker context colima']);
  });

  test('skips corrupt Docker CLI config files', () => {
    const files = { '/home/ada/.docker/config.json': '{"currentContext":', '/var/run/docker.sock': '' };
    expect(discoverDocker(world({ files })).candidates).toHaveLength(1);
  });

  test.each([
    ['/home/ada/.docker/desktop/docker.sock', 'Docker Desktop'],
    ['/home/ada/.orbstack/run/docker.sock', 'OrbStack'],
    ['/home/ada/.rd/docker.sock', 'Rancher Desktop'],
    ['/run/user/1000/podman/podman.sock', 'rootless Podman'],
    ['/run/user/1000/docker.sock', 'rootless Docker'],
  ])('finds the socket %s', (file, owner) => {
    expect(discoverDocker(world({ files: { [file]: '' } })).candidates).toEqual([
      { url: `unix://${file}`, target: { socketPath: file }, because: `known socket (${owner})` },
    ]);
  });

  test('on Windows the current context is read from the user’s folder', () => {
    const files = {
      'C:\\Users\\ada\\.docker\\config.json': '{"currentContext":"colima"}',
      [`C:\\Users\\ada\\.docker\\contexts\\meta\\${colimaId}\\meta.json`]:
        '{"Endpoints":{"docker":{"Host":"npipe:////./pipe/other"}}}',
    };
    const found = discoverDocker(world({ platform: 'win32', home: 'C:\\Users\\ada', files }));
    expect(found.candidates[0]?.target).toEqual({ socketPath: '//./pipe/other' });
  });

  test('on Windows the named pipes are tried', () => {
    const found = discoverDocker(world({ platform: 'win32' }));
    expect(found.candidates[0]?.target).toEqual({ socketPath: '//./pipe/docker_engine' });
  });
});

describe('an explicitly named engine', () => {
  const command = (name: string) => {
    const found = namedDocker(name, world({ files: colima }));
    return typeof found !== 'string' && 'command' in found.target ? found.target.command.join(' ') : found;
  };

  test('is reached over ssh in the same way as by the Docker CLI', () => {
    expect(command('ssh://ada@box:2222')).toMatch(/^ssh .*-l ada -p 2222 -- box docker system dial-stdio$/);
    expect(command('ssh://box')).toMatch(/ConnectTimeout=5 -- box docker system dial-stdio$/);
  });

  test('never passes an option to ssh as the host', () => {
    expect(command('ssh://-oProxyCommand=evil')).toEqual(expect.stringContaining('another machine'));
  });

  test('may be a docker context', () => {
    expect(namedDocker('colima', world({ files: colima }))).toMatchObject({ because: 'docker context colima' });
    expect(namedDocker('lab', world({ files: colima }))).toBe('there is no docker context lab');
  });
});

describe('the Docker environment for other programs', () => {
  const told = (more: Parameters<typeof world>[0]) => {
    const [candidate] = discoverDocker(world(more)).candidates;
    return candidate && dockerEnvironment(candidate);
  };

  test('points to the socket and overrides any docker context', () => {
    expect(told({ files: { '/var/run/docker.sock': '' } })).toEqual({
      DOCKER_HOST: 'unix:///var/run/docker.sock',
      DOCKER_CONTEXT: '',
      DOCKER_TLS: '',
      DOCKER_TLS_VERIFY: '',
      DOCKER_CERT_PATH: '',
    });
  });

  test('includes the certificates of a docker context', () => {
    const meta = `/home/ada/.docker/contexts/meta/${colimaId}/meta.json`;
    const tls = `/home/ada/.docker/contexts/tls/${colimaId}/docker`;
    const files = { ...colima, [meta]: '{"Endpoints":{"docker":{"Host":"tcp://localhost:2376"}}}', [tls]: '' };
    expect(told({ files })).toMatchObject({
      DOCKER_HOST: 'tcp://localhost:2376',
      DOCKER_TLS_VERIFY: '1',
      DOCKER_CERT_PATH: tls,
    });
  });

  test("includes the environment's certificates, from the default folder if none is set", () => {
    const env = { DOCKER_HOST: 'https://localhost:2376', DOCKER_TLS_VERIFY: '1' };
    expect(told({ env })).toMatchObject({
      DOCKER_HOST: 'tcp://localhost:2376',
      DOCKER_TLS_VERIFY: '1',
      DOCKER_CERT_PATH: '/home/ada/.docker',
    });
  });
});
