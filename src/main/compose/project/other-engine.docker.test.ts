/** A project opens on the panel's engine, even if the docker CLI would use a different one. */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { startDockerHosts } from '../../shared/engine/docker/docker-hosts.testing.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';

/** Creates a docker context and makes it the current one, as `docker context use` does. */
function chooseContext(config: string, name: string, host: string): void {
  const meta = path.join(config, 'contexts', 'meta', hash('sha256', name));
  mkdirSync(meta, { recursive: true });
  const endpoints = { docker: { Host: host, SkipTLSVerify: false } };
  writeFileSync(path.join(meta, 'meta.json'), JSON.stringify({ Name: name, Metadata: {}, Endpoints: endpoints }));
  writeFileSync(path.join(config, 'config.json'), JSON.stringify({ currentContext: name }));
}

test('a remote docker context does not move the project to that machine', { tags: ['second-engine'] }, async () => {
  const machines = await startDockerHosts(1);
  onTestFinished(() => machines.end());
  const address = machines.hosts[0]?.docker ?? '';
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-elsewhere-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  chooseContext(path.join(home, 'docker'), 'far', address);
  vi.stubEnv('DOCKER_CONFIG', path.join(home, 'docker'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const folder = path.join(home, path.basename(home).toLowerCase());
  mkdirSync(folder);
  const service =
    'image: "${ORRERY_IMAGE}", init: true, entrypoint: [/usr/local/bin/node, -e, "setInterval(Date, 1e9)"]';
  writeFileSync(path.join(folder, 'compose.yaml'), `services: { idle: { ${service} } }\n`);
  shareCache(path.join(home, 'panel'));
  const panel = await createPanel({ home: path.join(home, 'panel'), host: 'web' });
  onTestFinished(() => panel.close());
  const client = localClient(panel.handlers);
  await client.call('projects.open', { path: folder });
  const { nodes, engine } = await client.call('cluster.picture', undefined);
  expect(nodes).toMatchObject([{ node: 'idle', state: 'ready' }]);
  expect(engine?.title).not.toContain(address);
  await client.call('projects.close', { then: 'as-before' });
  // Events also reveal objects that were created and since removed.
  const since = ['--since', '0', '--until', `${Math.ceil(Date.now() / 1_000)}`];
  const filters = [
    '--filter',
    'type=container',
    '--filter',
    'type=network',
    '--format',
    '{{.Action}} {{.Actor.Attributes.name}}',
  ];
  const { stdout } = await promisify(execFile)('docker', ['-H', address, 'events', ...since, ...filters]);
  expect(stdout).not.toContain(path.basename(folder));
});
