import path from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { certificatesOf, dockerOf } from './host-docker.ts';

afterEach(() => vi.unstubAllEnvs());

test('a host keeps the certificates it was added with, even if the environment changes', () => {
  const lab = { name: 'lab3', docker: 'tcp://10.0.0.13:2376' };
  const certificates = certificatesOf({ DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/certificates' });
  expect(dockerOf({ ...lab, certificates })).toMatchObject({
    certificates: path.resolve('/certificates'),
    target: { tls: {} },
  });
  vi.stubEnv('DOCKER_TLS_VERIFY', '1');
  expect(dockerOf({ ...lab, certificates: certificatesOf({}) })).toMatchObject({ target: { tls: null } });
});
