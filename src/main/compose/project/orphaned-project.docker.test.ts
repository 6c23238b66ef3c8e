/**
 * Containers that exist before a project is opened: left by a killed panel, or by another project with the same name.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { docker } from '../tap/tapped-project.testing.ts';

const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-left-'));
const name = path.basename(home).toLowerCase();
const folderOf = (project: string) => path.join(home, project);
const service =
  'image: "${ORRERY_IMAGE}", init: true, network_mode: none, entrypoint: [/usr/local/bin/node, -e, "setInterval(Date, 1e9)"]';

for (const project of [name, `${name}-other`]) {
  mkdirSync(folderOf(project));
  writeFileSync(path.join(folderOf(project), 'compose.yaml'), `services: { idle: { ${service} } }\n`);
}
shareCache(path.join(home, 'panel'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

const containers = (project: string) =>
  docker('ps', '--all', '--quiet', '--filter', `label=com.docker.compose.project=${project}`);

async function openPanel() {
  const panel = await createPanel({ home: path.join(home, 'panel'), host: 'web' });
  return { panel, client: localClient(panel.handlers) };
}

test('the next panel reopens an orphaned project, and takes it down when another is opened', async () => {
  const first = await openPanel();
  await first.client.call('projects.open', { path: folderOf(name) });
  const running = await containers(name);
  await first.panel.close('leave');

  const second = await openPanel();
  const { phase, project, nodes } = await second.client.call('cluster.picture', undefined);
  expect({ phase, project }).toMatchObject({ phase: 'running', project: { name, before: 'absent' } });
  expect(nodes).toMatchObject([{ node: 'idle', state: 'ready' }]);
  expect(await containers(name)).toBe(running);
  await second.panel.close('leave');

  const third = await openPanel();
  await third.client.call('projects.open', { path: folderOf(`${name}-other`) });
  expect(await containers(name)).toBe('');
  await third.panel.close();
  expect(await containers(`${name}-other`)).toBe('');
});

test('stopped containers of a same-named project are reused, then stopped again with their data kept', async () => {
  const shared = `${name}-shared`;
  const folders = ['first', 'second'].map((parent) => path.join(home, parent, shared));
  for (const folder of folders) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(path.join(folder, 'compose.yaml'), `services: { idle: { ${service}, volumes: [/data] } }\n`);
  }
  const [first = '', second = ''] = folders;
  const volume = async () => docker('inspect', '--format', '{{(index .Mounts 0).Name}}', await containers(shared));
  const { panel, client } = await openPanel();
  await client.call('projects.open', { path: first });
  await client.call('projects.close', { then: 'leave' });
  await docker('stop', '--time', '0', await containers(shared));
  const kept = await volume();

  await client.call('projects.open', { path: second });
  expect(await client.call('cluster.picture', undefined)).toMatchObject({ project: { before: 'stopped' } });
  expect(await client.call('projects.close', { then: 'as-before' })).toEqual({ project: shared, end: 'stop' });
  expect(await volume()).toBe(kept);
  await panel.close();
  await docker('rm', '--force', '--volumes', await containers(shared));
});
