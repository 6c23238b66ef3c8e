/** Delivery through a real registry on loopback. */
import { execFile, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { deliverImage } from './image-delivery.ts';

const run = promisify(execFile);
const docker = async (...args: string[]): Promise<string> => (await run('docker', args)).stdout.trim();
const context = { name: 'staging', server: 'https://kubernetes.example.com' };

/** Starts a registry, and builds an image with one small layer: compressing the node image would take seconds. */
async function registryAndImage({ needsLogin = false } = {}): Promise<{ address: string; image: string }> {
  const folder = await mkdtemp(path.join(os.tmpdir(), 'orrery-registry-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const port = await freePort();
  const address = `127.0.0.1:${port}`;
  const storage = { filesystem: { rootdirectory: path.join(folder, 'data') } };
  const auth = needsLogin ? { htpasswd: { realm: 'test', path: path.join(folder, 'users') } } : undefined;
  const config = path.join(folder, 'config.yml');
  await writeFile(config, JSON.stringify({ version: '0.1', storage, auth, http: { addr: address } }));
  const server = spawn('/usr/bin/docker-registry', ['serve', config], { stdio: 'ignore' });
  onTestFinished(() => void server.kill());
  const image = `orrery-delivery-test:${port}`;
  await run('tar', ['-cf', 'layer.tar', 'config.yml'], { cwd: folder });
  await docker('import', path.join(folder, 'layer.tar'), image);
  onTestFinished(() => docker('rmi', image).then(() => undefined));
  await expect.poll(async () => (await fetch(`http://${address}/v2/`)).status).toBe(needsLogin ? 401 : 200);
  return { address, image };
}

const namesOf = (image: string): Promise<string> => docker('inspect', '--format', '{{.RepoTags}}', image);

test('the image can be pulled from the registry under the returned name', { tags: ['kubernetes'] }, async () => {
  const { address, image } = await registryAndImage();
  const remote = await deliverImage({ image, context, registry: `${address}/team` });
  expect(remote).toBe(`${address}/team/${image}`);
  expect(await namesOf(image)).toBe(`[${image}]`);
  await docker('pull', remote);
  onTestFinished(() => docker('rmi', remote).then(() => undefined));
  expect(await namesOf(image)).toContain(remote);
});

test('a missing login is reported, and no name is left', { tags: ['kubernetes'] }, async () => {
  const { address, image } = await registryAndImage({ needsLogin: true });
  await expect(deliverImage({ image, context, registry: address })).rejects.toMatchObject({
    code: 'image-not-delivered',
    message: expect.stringMatching(/staging: docker push .* failed: .*credentials/),
  });
  expect(await namesOf(image)).toBe(`[${image}]`);
});
