/** Opens projects as a user would: the example shop, and some smaller ones. */
import { randomUUID } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { Client } from '#contract/contract.ts';
import { hasControlGroups } from '../../shared/engine/docker/docker-engine.testing.ts';
import { CANNOT_PAUSE } from '../../shared/engine/docker/docker-engine-projects.ts';
import { openProject } from './opened-project.testing.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { findComposeTool, type ComposeTool } from './compose-tool.ts';
import { TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const EXAMPLE = path.resolve(import.meta.dirname, '../../../../examples/shop');
const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-compose-'));
// Compose names a project after its folder.
const name = path.basename(home).toLowerCase();
const folder = path.join(home, name);
const place = { folder, files: [] };
let close: () => Promise<void>;
let client: Client;
let tool: ComposeTool;

beforeAll(async () => {
  cpSync(EXAMPLE, folder, { recursive: true });
  tool = await findComposeTool();
  ({ client, close } = await openProject(home, folder));
});
afterAll(async () => {
  await close();
  await tool.run(place, ['down']);
  rmSync(home, { recursive: true, force: true });
});

const picture = () => client.call('cluster.picture', undefined);
async function states(): Promise<Record<string, string>> {
  return Object.fromEntries((await picture()).nodes.map(({ node, state }) => [node, state]));
}

test('a stopped project is brought up, and all its services are shown', async () => {
  const { project, phase } = await picture();
  expect({ phase, project }).toMatchObject({ phase: 'running', project: { name, before: 'absent' } });
  const ready = ['api', 'packer', 'queue', 'store', 'visitors', 'web'].map((node) => [node, 'ready']);
  expect(await states()).toEqual(Object.fromEntries(ready));
});

test('containers can be killed, respawned and paused', async () => {
  // Restarted together, the two may swap addresses, and a call to the api's old one is then drawn to the packer.
  for (const victim of ['packer', 'api']) {
    expect(await client.call('nodes.kill', { nodes: [victim] })).toMatchObject([{ ok: true }]);
    expect(await states()).toMatchObject({ [victim]: 'dead', web: 'ready' });
    // The store is already running.
    const nodes = [victim, 'store'];
    expect(await client.call('nodes.respawn', { nodes })).toMatchObject(nodes.map((node) => ({ node, ok: true })));
    expect(await states()).toMatchObject({ api: 'ready', packer: 'ready' });
  }
  const canPause = await hasControlGroups();
  const pause = client.call('faults.inject', { kind: 'pause', nodes: ['store'], forMs: TEST_TIMEOUT_MS });
  if (!canPause) return expect(pause).rejects.toThrow(CANNOT_PAUSE);
  const { fault } = await pause;
  expect(await states()).toMatchObject({ store: 'paused' });
  expect(await client.call('faults.heal', { fault })).toMatchObject({ clean: true });
  expect(await states()).toMatchObject({ store: 'ready' });
});

test('a service’s log continues after a restart, following a marker', async () => {
  const reading = new AbortController();
  const log = client.stream('nodes.logs', { node: 'packer', tailLines: 5, follow: true }, reading.signal);
  let isRestarted = false;
  for await (const { text, restarted } of log) {
    if (restarted) isRestarted = true;
    else if (isRestarted) break;
    else if (text !== '') await docker('restart', '--time', '0', `${name}-packer-1`);
  }
  reading.abort();
  expect(isRestarted).toBe(true);
  await expect.poll(states).toMatchObject({ packer: 'ready' });
});

test('each connection points from caller to callee, and a delay affects only its target', async () => {
  const connections = () => client.call('projects.connections', undefined);
  const drawn = async () => (await connections()).map(({ from, to, port }) => `${from}→${to}:${port}`);
  const calls = ['visitors→web', 'web→api', 'api→store', 'api→queue', 'packer→queue'].map((call) => `${call}:8000`);
  await expect.poll(drawn).toEqual(expect.arrayContaining(calls));
  expect((await drawn()).sort()).toEqual(calls.sort());
  const link = { jitterMs: 0, lossShare: 0, bothWays: false, forMs: TEST_TIMEOUT_MS };
  const spec = { kind: 'link' as const, from: ['api'], to: ['store'], delayMs: 500, ...link };
  const { measured } = await client.call('faults.inject', spec);
  expect(measured.at(-1)?.measures).toMatchObject([{ subject: 'api→store', quantity: 'added-ms', ok: true }]);
  const latencyOf = async (to: string) => (await connections()).find((one) => one.to === to)?.p50Ms ?? 0;
  const areSlow = async () => ({ store: (await latencyOf('store')) > 450, queue: (await latencyOf('queue')) > 450 });
  await expect.poll(() => latencyOf('store')).toBeGreaterThan(450);
  // A busy machine can delay the queue for a moment; the fault would delay it for the whole test.
  await expect.poll(areSlow).toEqual({ store: true, queue: false });
  expect(await client.call('faults.heal', { fault: 'all' })).toMatchObject({ clean: true });
});

/** Types a command into a new shell and returns what `wanted` finds in the output; the terminal is then closed. */
async function inShell(node: string, command: string, wanted: RegExp): Promise<string> {
  const closing = new AbortController();
  const terminal = randomUUID();
  const size = { columns: 123, rows: 45 };
  let text = '';
  let typed = false;
  const output = client.stream('terminal.open', { terminal, node, what: 'shell', ...size }, closing.signal);
  for await (const push of output) {
    text += push.text;
    // A shell discards input that arrives before its prompt.
    if (!typed && /[$#] /.test(text)) {
      typed = true;
      await client.call('terminal.write', { terminal, text: `${command}\r` });
    }
    const found = wanted.exec(text)?.[1];
    if (found === undefined) continue;
    closing.abort();
    return found;
  }
  throw new Error(`the shell ended: ${text}`);
}

test('a shell in a container has the size of the window and ends with its terminal', async () => {
  const shell = await inShell('web', 'echo "pid: $$"; sleep 1000', /pid: (\d+)\r/);
  const size = `node -e 'console.log("size: " + process.stdout.getWindowSize().join(" "))'`;
  const whenGone = `while kill -0 ${shell} 2>/dev/null; do sleep 0.1; done; ${size}`;
  expect(await inShell('web', whenGone, /size: (\d+ \d+)\r/)).toBe('123 45');
  await expect(client.call('terminal.write', { terminal: 'gone', text: 'x' })).rejects.toMatchObject({
    code: 'bad-request',
  });
});

test('a container that Compose did not start is shown, and keeps running when the project is taken down', async () => {
  const { nodes } = await picture();
  const guest = `${name}-guest`;
  const image = nodes[0]?.service?.image ?? '';
  await docker(
    'run',
    '--detach',
    '--init',
    '--name',
    guest,
    '--network',
    `${name}_default`,
    image,
    '-e',
    'setInterval(Date, 1e9)',
  );
  try {
    await expect.poll(states).toMatchObject({ [guest]: 'ready' });
    const stays = { containers: [guest], volumes: [] };
    expect(await client.call('projects.close', { then: 'down' })).toEqual({ project: name, end: 'down', stays });
    expect(await docker('inspect', '--format', '{{.State.Status}}', guest)).toBe('running');
    const own = ['--filter', `label=com.docker.compose.project=${name}`];
    expect(await docker('ps', '--all', '--quiet', ...own)).toBe('');
  } finally {
    await docker('rm', '--force', guest);
    await docker('network', 'rm', `${name}_default`);
  }
});

/** Each container also needs a tap, so the project that is opened repeatedly is small. */
const small = { name: `${name}-small`, folder: path.join(home, `${name}-small`) };
const listed = async () => (await client.call('projects.list', undefined)).find((found) => found.name === small.name);

test('closing restores the earlier state: an already running project is left untouched', async () => {
  const port = await freePort();
  mkdirSync(small.folder);
  const service =
    '{ image: "${ORRERY_IMAGE}", entrypoint: [/usr/local/bin/node, -e, "setInterval(Date, 1e9)"], init: true';
  writeFileSync(
    path.join(small.folder, 'compose.yaml'),
    `services:\n  web: ${service}, ports: ["${port}:80"] }\n  job: ${service} }\n  seed: ${service}, profiles: [extra] }\n`,
  );
  await client.call('projects.open', { path: small.folder });
  expect(await states()).toEqual({ job: 'ready', web: 'ready' });
  // Only one container can bind a host port; the failed second one is not left behind.
  const scaled = client.call('projects.scale', { service: 'web', count: 2 });
  await expect(scaled).rejects.toMatchObject({ code: 'port-fixed', details: { service: 'web', port } });
  await client.call('projects.scale', { service: 'job', count: 2 });
  expect(await states()).toEqual({ job: 'ready', 'job-2': 'ready', web: 'ready' });
  expect(await client.call('projects.close', { then: 'leave' })).toEqual({ project: small.name, end: 'leave' });
  const before = await listed();
  expect(before).toMatchObject({ running: 3, containers: 3 });
  await client.call('projects.open', { name: small.name });
  const { nodes, project } = await picture();
  expect(project).toMatchObject({ before: 'running' });
  expect(nodes.map(({ state }) => state)).toEqual(nodes.map(() => 'ready'));
  expect(await client.call('projects.close', { then: 'as-before' })).toEqual({ project: small.name, end: 'leave' });
  expect(await listed()).toEqual(before);
});

test('a folder opens the project running in it, whatever its Compose file is called', async () => {
  const usual = path.join(small.folder, 'compose.yaml');
  const other = path.join(small.folder, 'shop-compose.yaml');
  renameSync(usual, other);
  try {
    expect(await client.call('projects.open', { path: small.folder })).toMatchObject({
      project: { name: small.name, before: 'running' },
    });
    expect(await client.call('projects.close', { then: 'leave' })).toEqual({ project: small.name, end: 'leave' });
  } finally {
    renameSync(other, usual);
  }
});

test('a requested profile starts its services in a running project, and they are taken down with it', async () => {
  await client.call('projects.open', { path: small.folder, profiles: ['extra'] });
  expect(await states()).toMatchObject({ seed: 'ready', web: 'ready' });
  // An invalid Compose file does not prevent the teardown.
  writeFileSync(path.join(small.folder, 'compose.yaml'), 'services: [');
  await client.call('projects.close', { then: 'down' });
  expect(await docker('ps', '--all', '--quiet', '--filter', `name=${small.name}`)).toBe('');
});

test('a project is built from its current sources, and rebuilt when it is reopened', async () => {
  const built = path.join(home, `${name}-built`);
  mkdirSync(built);
  const build = '{ context: ., args: { BASE: "${ORRERY_IMAGE}" } }';
  writeFileSync(path.join(built, 'compose.yaml'), `services:\n  job:\n    build: ${build}\n    network_mode: none\n`);
  for (const exitCode of [3, 4]) {
    const command = `["/usr/local/bin/node", "-e", "process.exit(${exitCode})"]`;
    writeFileSync(path.join(built, 'Dockerfile'), `ARG BASE\nFROM $BASE\nENTRYPOINT ${command}\n`);
    const opened = await client.call('projects.open', { path: built });
    expect(opened.updated).toBe(exitCode === 4 ? true : undefined);
    const exitCodes = async () => (await picture()).nodes.map(({ tombstone }) => tombstone?.exitCode);
    await expect.poll(exitCodes).toEqual([exitCode]);
  }
  writeFileSync(path.join(built, 'other.yaml'), 'services: {}\n');
  const other = client.call('projects.open', { path: path.join(built, 'other.yaml') });
  await expect(other).rejects.toMatchObject({ code: 'project-open' });
  await client.call('projects.close', { then: 'down' });
  await tool.run({ folder: built, files: [] }, ['down', '--rmi', 'local'], { env: { ORRERY_IMAGE: '' } });
});

test('an invalid project reports Compose’s error and leaves nothing behind', async () => {
  const bad = path.join(home, `${name}-bad`);
  mkdirSync(bad);
  const open = () => client.call('projects.open', { path: bad });
  await expect(open()).rejects.toMatchObject({ code: 'project-not-found' });
  writeFileSync(path.join(bad, 'compose.yaml'), 'services:\n  web:\n    image: x\n   ports: [80]\n');
  const message = expect.stringMatching(/\.yaml, line 4: /);
  await expect(open()).rejects.toMatchObject({ code: 'compose-failed', message });
  writeFileSync(path.join(bad, 'compose.yaml'), 'version: "3.9"\nservices:\n  web: { image: x, profiles: [some] }\n');
  await expect(open()).rejects.toMatchObject({ code: 'profiles-needed', details: { profiles: 'some' } });
  expect((await client.call('projects.list', undefined)).map((found) => found.name)).not.toContain(`${name}-bad`);
  expect(await docker('network', 'ls', '--quiet', '--filter', `name=${name}-bad`)).toBe('');
});
