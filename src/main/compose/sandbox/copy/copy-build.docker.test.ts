/** The copy of a project that is built from source, and has replicas, a sidecar, a secret from `.env` and a port that Docker chose. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createPanel } from '../../../app/panel/panel.ts';
import { localClient } from '../../../shared/command-line/panel-client.ts';
import { shareCache } from '../../../shared/engine/shared-cache.testing.ts';
import { docker } from '../../tap/tapped-project.testing.ts';

const composeFile = (name: string): string => `
secrets: { key: { environment: COPY_TEST_KEY } }
services:
  web:
    build: { context: web, args: { BASE: '\${ORRERY_IMAGE}' } }
    image: ${name}-web
    environment: { COPY_TEST_TOKEN: '\${COPY_TEST_TOKEN:?}' }
    secrets: [key]
    init: true
    ports: ['127.0.0.1::8000']
  sidecar: { image: '\${ORRERY_IMAGE}', init: true, command: [-e, 'setInterval(Date, 1e9)'], network_mode: 'service:web' }
  worker: { image: ${name}-web, pull_policy: never, init: true, depends_on: [web], volumes: [/data], deploy: { replicas: 2 } }
`;
const server = (text: string): string =>
  `require('http').createServer((_, response) => response.end('${text} ' + require('fs').readFileSync('/run/secrets/key'))).listen(8000);`;

test('an update builds the edits for the copy, and leaves the original’s image alone', async () => {
  const root = mkdtempSync(path.join(os.tmpdir(), 'orrery-built-'));
  const name = `built${root.slice(-6).toLowerCase()}`;
  const write = (file: string, text: string): void => writeFileSync(path.join(root, file), text);
  mkdirSync(path.join(root, 'web'));
  write('compose.yaml', composeFile(name));
  write('.env', `\uFEFFCOMPOSE_PROJECT_NAME=${name}\r\nCOPY_TEST_KEY=a#b\r\n`);
  write('web/Dockerfile', 'ARG BASE\nFROM $BASE\nCOPY main.cjs /\nCMD ["/main.cjs"]\n');
  write('web/main.cjs', server('first'));
  shareCache(path.join(root, 'home'));
  const panel = await createPanel({ home: path.join(root, 'home'), host: 'web' });
  const client = localClient(panel.handlers);
  onTestFinished(async () => {
    await panel.close();
    await docker('compose', '--project-name', name, 'down', '--volumes', '--timeout', '0');
    await docker('rmi', `${name}-web`);
    rmSync(root, { recursive: true, force: true });
  });
  const nodes = async () => (await client.call('cluster.picture', undefined)).nodes;
  const port = async (which: 'host' | 'original' = 'host') =>
    (await nodes()).find(({ node }) => node === 'web')?.service?.ports[0]?.[which];
  const get = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${await port()}`, { headers: { connection: 'close' } })).text();
  const original = async (): Promise<string[]> => [
    await docker('images', '--quiet', `${name}-web`),
    await docker('ps', '--quiet', '--filter', `label=com.docker.compose.project=${name}`),
  ];
  process.env['COPY_TEST_TOKEN'] = 'only for up';
  await client.call('projects.open', { path: root }).finally(() => delete process.env['COPY_TEST_TOKEN']);
  const [before, firstPort] = [await original(), await port()];

  write('web/main.cjs', server('edited'));
  await client.call('copy.open', { project: { name } });
  expect([await port('original'), await get()]).toEqual([firstPort, 'first a#b']);
  expect((await nodes()).map(({ node }) => node).sort()).toEqual(['sidecar', 'web', 'worker', 'worker-2']);
  const { changes } = await client.call('projects.open', { name });
  expect(changes?.recreated).toEqual(expect.arrayContaining(['web', 'worker', 'worker-2']));
  await expect.poll(get).toBe('edited a#b');

  await client.call('copy.close', undefined);
  await expect.poll(get).toBe('first a#b');
  expect(await original()).toEqual(before);
  expect(await docker('images', '--quiet', '--filter', `label=dev.orrery.copy.original=${name}`)).toBe('');
});
