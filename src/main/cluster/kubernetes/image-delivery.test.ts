import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isWindows } from '#containers/shared/platform.ts';
import { deliverImage, type Delivery } from './image-delivery.ts';

/** These tests fake the tools with shell scripts, which Windows cannot execute. */
const posixTest = test.skipIf(isWindows());
const IMAGE = 'orrery:0123456789ab';

/** A delivery to a context on loopback. Each tool logs its call and then runs `script`. */
function fakeTools(name: string, script = ''): { delivery: Delivery; calls(): string } {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-delivery-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const log = path.join(folder, 'calls');
  writeFileSync(log, '');
  for (const tool of ['minikube', 'kind', 'k3d', 'docker']) {
    const text = `#!/bin/sh\necho "$DOCKER_HOST ${tool} $*" >> '${log}'\n${script}\n`;
    writeFileSync(path.join(folder, tool), text, { mode: 0o755 });
  }
  const environment = { PATH: folder, DOCKER_HOST: 'engine' };
  return {
    delivery: { image: IMAGE, context: { name, server: 'https://127.0.0.1:6443' }, registry: null, environment },
    calls: () => readFileSync(log, 'utf8'),
  };
}

posixTest.each([
  ['minikube', `engine minikube image load --profile=minikube ${IMAGE}\n`],
  ['kind-lab', `engine kind load docker-image --name=lab ${IMAGE}\n`],
  ['k3d-lab', `engine k3d image import --cluster=lab ${IMAGE}\n`],
  ['docker-desktop', ''],
])('%s gets the image under its own name', async (context, expected) => {
  const { delivery, calls } = fakeTools(context);
  expect(await deliverImage(delivery)).toBe(IMAGE);
  expect(calls()).toBe(expected);
});

posixTest('a registry is used even for a local cluster', async () => {
  const { delivery, calls } = fakeTools('kind-lab');
  expect(await deliverImage({ ...delivery, registry: 'localhost:5001/' })).toBe(`localhost:5001/${IMAGE}`);
  expect(calls()).not.toContain('kind');
});

posixTest.each([
  [null, /no registry is set/],
  ['team', /a registry is a host/],
])('nothing is run for another cluster with the registry %s', async (registry, reason) => {
  const { delivery, calls } = fakeTools('production');
  await expect(deliverImage({ ...delivery, registry })).rejects.toMatchObject({
    code: 'image-not-delivered',
    message: expect.stringMatching(reason),
  });
  expect(calls()).toBe('');
});

posixTest("a failure gives the command and the tool's error", async () => {
  const { delivery } = fakeTools('kind-lab', 'echo "ERROR: no nodes found for cluster lab" >&2; exit 1');
  await expect(deliverImage(delivery)).rejects.toThrow(/kind load docker-image .* no nodes found for cluster lab/);
});
