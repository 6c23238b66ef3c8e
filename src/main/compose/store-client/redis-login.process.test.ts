/**
 * @module-tag redis
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { probeServer, readerOf } from '#containers/compose/store-client/readers/read-server.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { SELF_SIGNED } from '../../shared/load/self-signed.testing.ts';

const LOGIN = { password: 's3crét' };
const [port, tlsPort] = [await freePort(), await freePort()];
const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-redis-'));
const redis = new Redis({ port, host: '127.0.0.1', ...LOGIN, lazyConnect: true });
let server: ChildProcess;

beforeAll(async () => {
  const pem = path.join(folder, 'server.pem');
  writeFileSync(pem, `${SELF_SIGNED.key}\n${SELF_SIGNED.cert}`);
  const tls = { 'tls-port': tlsPort, 'tls-cert-file': pem, 'tls-key-file': pem, 'tls-ca-cert-file': pem };
  const settings = { port, bind: '127.0.0.1', dir: folder, save: '', requirepass: LOGIN.password, ...tls };
  const flags = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
  server = spawn('redis-server', flags, { stdio: 'ignore' });
  // The library retries until the server listens.
  await redis
    .on('error', () => undefined)
    .connect()
    .catch(() => new Promise((resolve) => redis.once('ready', resolve)));
});

afterAll(async () => {
  redis.disconnect();
  server.kill('SIGKILL');
  await once(server, 'exit');
  rmSync(folder, { recursive: true });
});

const probe = async (target: number, ...logins: { password: string }[]) =>
  probeServer(await readerOf('redis'), { system: 'redis', address: '127.0.0.1', port: target, logins });

test('the first login that works is chosen', async () => {
  expect(await probe(port, { password: 'wrong' }, LOGIN)).toMatchObject({ status: 'primary', login: 1, tls: false });
});

test('TLS works, unless the server wants a certificate', async () => {
  expect(await probe(tlsPort, LOGIN)).toEqual({ status: 'failed', cause: 'it requires a TLS client certificate' });
  await redis.config('SET', 'tls-auth-clients', 'no');
  expect(await probe(tlsPort, LOGIN)).toMatchObject({ status: 'primary', tls: true });
});

test('a wrong password and a closed port have their causes', async () => {
  expect(await probe(port, { password: 'wrong' })).toMatchObject({ status: 'denied' });
  expect(await probe(await freePort(), LOGIN)).toEqual({ status: 'failed', cause: 'it refuses connections' });
});
