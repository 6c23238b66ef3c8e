/** A copy of every layout, on real containers: it has the original's data, and the original is never written. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import type { Client } from '#contract/contract.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { copyLabels, DockerCopies } from '../../../shared/engine/docker/docker-engine-copies.ts';
import { DockerOriginals } from '../../../shared/engine/docker/docker-engine-originals.ts';
import { docker } from '../../tap/tapped-project.testing.ts';
import { Layouts, PLACES } from './layouts.testing.ts';
import { scriptEnvironment } from './gateway/script-environment.ts';

const project = new Layouts(await freePort());
const { name, request } = project;

async function openPanel(): Promise<Client> {
  const { panel, client } = await project.openPanel();
  onTestFinished(() => panel.close());
  return client;
}

/** Gives the copy the original's ports, until `learning.end`. */
async function capture(client: Client): Promise<void> {
  const closing = new AbortController();
  onTestFinished(() => closing.abort());
  await client.stream('learning.capture', undefined, closing.signal)[Symbol.asyncIterator]().next();
}

beforeAll(() => project.createExternals());
afterAll(() => project.remove());
afterEach(() => void vi.restoreAllMocks());

test('a project that was never created is copied without creating anything of it', async () => {
  // As Podman and Docker before 26. The other tests mount parts of volumes.
  vi.spyOn(DockerOriginals.prototype, 'traits').mockResolvedValue({
    hasSubpaths: false,
    isDesktop: false,
    isPodman: false,
  });
  rmSync(path.join(project.folder, 'folder'), { recursive: true });
  const client = await openPanel();
  const { plan } = await client.call('copy.open', request);
  expect(plan.stops).toEqual([]);
  expect(await project.sendToCopy(client, 'POST', '/copy')).toMatch(/\/named\/seeds .* seeded$/m);
  expect(await client.call('projects.close', { then: 'leave' })).toEqual({ project: name, end: 'down' });
  expect([await project.containers(), await project.leftovers()]).toEqual([[''], '']);
  expect(readFileSync(path.join(project.folder, 'file.db'), 'utf8')).toBe('');
  expect(await docker('volume', 'ls', '--quiet', '--filter', `name=${name}`)).toBe(`${name}-external`);
  expect(['folder', 'source/data'].filter((file) => existsSync(path.join(project.folder, file)))).toEqual([]);
});

describe('a running project', () => {
  let before: { data: string; containers: string[]; addresses: string } | undefined;
  const original = async () => ({
    data: await project.send('GET', '/?exact'),
    containers: await project.containers(),
    addresses: await project.addresses(),
  });
  async function expectUntouched(): Promise<void> {
    await expect.poll(() => project.leftovers(), PROGRAM_POLL).toBe('');
    await expect.poll(original, PROGRAM_POLL).toEqual(before);
  }

  beforeEach(async () => {
    if (before !== undefined) return;
    const { panel, client } = await project.openPanel();
    process.env['COPY_TEST_GREETING'] = 'as started';
    await client.call('projects.open', request.project).finally(() => delete process.env['COPY_TEST_GREETING']);
    await client.call('projects.close', { then: 'leave' });
    await panel.close();
    await expect.poll(() => project.send('GET', '/greeting')).toBe('hello as started');
    await project.send('POST', '/original');
    before = await original();
  });

  test('its copy has all its data, and its ports only during a capture', async () => {
    const client = await openPanel();
    await client.call('projects.open', request.project);
    const data = await project.send('GET', '/');
    const { plan, script } = await client.call('copy.open', request);
    expect(plan.notes.map(englishText)[0]).toMatch(/is paused while its data is copied.*: app, reader$/);
    expect(await original()).toEqual(before);
    await capture(client);
    const { project: open, nodes } = await client.call('cluster.picture', undefined);
    expect(open).toMatchObject({ name, copy: expect.stringContaining('-copy-') });
    expect(nodes.map(({ node }) => node).sort()).toEqual(['app', 'reader']);
    // The seed job has not run again, and the variable is not set here.
    expect([await project.send('GET', '/'), await project.send('GET', '/greeting')]).toEqual([
      data,
      'hello as started',
    ]);

    const written = (await project.send('POST', '/copy')).split('\n').filter((line) => line.endsWith('/original/copy'));
    expect(written).toHaveLength(PLACES.length);
    expect(await project.send('GET', '/call?reader:8000')).toContain('/original/copy');
    expect(await project.send('GET', `/call?${name}-app:8000/greeting`)).toBe('hello as started');

    const read = `/usr/local/bin/node -p 'fs.readFileSync("/layer/data", "utf8")'`;
    const commands = [
      'docker compose exec -T app',
      `docker compose -p ${name} -f compose.yaml exec -T app`,
      `docker exec -u 0 ${name}-app`,
    ];
    const env = scriptEnvironment(script, process.env);
    for (const command of commands) {
      const { stdout } = await promisify(execFile)('sh', ['-c', `${command} ${read}`], { cwd: project.folder, env });
      expect(stdout.trim(), command).toBe('/original/copy');
    }

    await client.call('learning.end', undefined);
    expect(await original()).toEqual(before);
    expect(await project.sendToCopy(client, 'GET', '/')).toContain('/original/copy');

    // Orrery applies the restart policy, so that Docker does not after a reboot.
    const app = `${open?.copy}-app-1`;
    const state = () =>
      docker('inspect', '--format', '{{.HostConfig.RestartPolicy.Name}} {{.State.Running}} {{.State.StartedAt}}', app);
    const first = await state();
    await project.sendToCopy(client, 'GET', '/exit');
    await expect.poll(async () => (await state()).replace(first, ''), PROGRAM_POLL).toMatch(/^no true /);

    const other = await openPanel();
    await expect(other.call('copy.open', request)).rejects.toMatchObject({ code: 'run-in-progress' });
    await expect(other.call('projects.open', request.project)).rejects.toMatchObject({ code: 'run-in-progress' });

    expect((await client.call('copy.close', undefined)).map(englishText)).toEqual([
      expect.stringContaining('runs as before'),
    ]);
    expect((await client.call('cluster.picture', undefined)).project).toEqual({
      name,
      folder: project.folder,
      before: 'running',
    });
    await expectUntouched();
  });

  test('the user learns that its ports are back, unless they have closed their tabs', async () => {
    const client = await openPanel();
    await client.call('copy.open', request);
    const { addresses, ...lent } = await client.call('learning.start', undefined);
    expect(lent).toMatchObject({ hasPorts: true, returned: [] });
    expect(await client.call('learning.end', undefined)).toMatchObject({ hasPorts: false, returned: addresses });
    await client.call('learning.start', undefined);
    await client.call('learning.acknowledge', undefined);
    expect(await client.call('learning.end', undefined)).toMatchObject({ hasPorts: false, returned: [] });
    await client.call('copy.close', undefined);
  });

  test('a container of another project is out of reach, and is named if it shares a volume', async () => {
    const image = await docker('inspect', '--format', '{{.Config.Image}}', `${name}-app`);
    const serve = ['-e', 'http.createServer((_, response) => response.end("reached")).listen(80)'];
    const start = async (other: string, ...options: string[]): Promise<void> => {
      onTestFinished(async () => {
        await docker('rm', '--force', other);
      });
      await docker('run', '--detach', '--user', '0', '--name', other, ...options, image, ...serve);
    };
    await start(`${name}-mail`, '--network', `${name}-shared`);
    await expect.poll(() => project.send('GET', `/call?${name}-mail`)).toBe('reached');
    const client = await openPanel();
    await client.call('copy.open', request);
    const address = await docker(
      'inspect',
      '--format',
      '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
      `${name}-mail`,
    );
    for (const host of [`${name}-mail`, address])
      expect(await project.sendToCopy(client, 'GET', `/call?${host}`)).toBe('refused');

    // The neighbour's connection would outlast the freeze, and deliver a request of the test to the original.
    const hold = `net.connect(8000, '${name}-app', () => console.log('connected')); setInterval(() => {}, 1000)`;
    onTestFinished(async () => {
      await docker('rm', '--force', `${name}-proxy`);
    });
    await docker('run', '--detach', '--name', `${name}-proxy`, '--network', `${name}-shared`, image, '-e', hold);
    await expect.poll(() => docker('logs', `${name}-proxy`), PROGRAM_POLL).toBe('connected');
    await expect(capture(client)).rejects.toThrow(`${name}-proxy uses app:8000`);
    await client.call('copy.close', undefined);

    await start(`${name}-backup`, '--volume', `${name}-external:/data`);
    await expect(client.call('copy.open', request)).rejects.toMatchObject({
      code: 'sandbox-refused',
      message: expect.stringContaining(`${name}-backup, which is not part of the project, can write to the volume`),
    });
    await expectUntouched();
  });

  test('a server on this machine is out of reach, unless the outside is allowed', async () => {
    const host = await docker('network', 'inspect', '--format', '{{(index .IPAM.Config 0).Gateway}}', 'bridge');
    const server = createServer((_, response) => response.end('reached'));
    onTestFinished(() => void server.close());
    await once(server.listen(0, host), 'listening');
    const client = await openPanel();
    for (const [allowsOutside, expected] of [
      [false, 'refused'],
      [true, 'reached'],
    ] as const) {
      await client.call('copy.open', { ...request, allowsOutside });
      expect(await project.sendToCopy(client, 'GET', `/call?${host}:${(server.address() as AddressInfo).port}`)).toBe(
        expected,
      );
      await client.call('copy.close', undefined);
    }
  });

  test('an exit while the copy is made, as after Ctrl-C, brings it back', async () => {
    const { panel, client } = await project.openPanel();
    const opening = client.call('copy.open', request).catch((error: unknown) => error);
    for await (const state of client.stream('cluster.progress', undefined, new AbortController().signal))
      if (state?.text?.startsWith('copying')) break;
    await panel.close('exit');
    expect(await opening).toMatchObject({ code: 'compose-cancelled' });
    expect(await project.leftovers()).toBe('');
    await expectUntouched();
  });

  test('a disk that fills up brings it back', async () => {
    const { createVolume } = DockerCopies.prototype;
    vi.spyOn(DockerCopies.prototype, 'createVolume').mockImplementation(async function (this: DockerCopies, ...args) {
      const labels = Object.entries({ ...copyLabels(args[0]), ...args[2] }).flatMap((pair) => [
        '--label',
        pair.join('='),
      ]);
      await docker(
        'volume',
        'create',
        ...labels,
        ...['type=tmpfs', 'device=tmpfs', 'o=size=4k'].flatMap((one) => ['--opt', one]),
        args[1],
      );
      return createVolume.apply(this, args);
    });
    const client = await openPanel();
    await expect(client.call('copy.open', request)).rejects.toThrow(/could not be made: ENOSPC/);
    await expectUntouched();
  });

  async function killAt(stage: string, ...options: string[]): Promise<void> {
    const owner = path.join(import.meta.dirname, 'copy-owner.testing.ts');
    const child = spawn(process.execPath, [owner, project.newHome(), project.folder, stage, ...options], {
      stdio: 'inherit',
    });
    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
  }

  test.each(['^pausing', '^copying', 'Creat', 'written', '^resuming', '^deleting'])(
    'after SIGKILL at "%s" it comes back by itself',
    async (stage) => {
      await killAt(stage);
      await expectUntouched();
    },
  );

  test('after a reboot during a capture, the next Orrery brings it back', async () => {
    await killAt('written', 'without-watchdog');
    // As Docker does when it starts: a container with a restart policy runs again, and the others stay down.
    await docker('kill', `${name}-app`, `${name}-reader-1`);
    await docker('start', `${name}-app`);
    await expect
      .poll(
        () =>
          docker(
            'ps',
            '--quiet',
            '--filter',
            'label=dev.orrery.copy.keeper',
            '--filter',
            `label=dev.orrery.copy.original=${name}`,
          ),
        PROGRAM_POLL,
      )
      .toBe('');
    await (await openPanel()).call('projects.list', undefined);
    await expectUntouched();
  });

  test('where it cannot be paused, it is stopped, but only with consent if that ends a process', async () => {
    vi.spyOn(DockerOriginals.prototype, 'traits').mockResolvedValue({
      hasSubpaths: true,
      isDesktop: false,
      isPodman: true,
    });
    await docker('exec', '--detach', `${name}-app`, '/usr/local/bin/node', '-e', 'setInterval(() => {}, 1000)');
    const client = await openPanel();
    await expect(client.call('copy.open', request)).rejects.toThrow(
      'Stopping app ends node, which was started with exec',
    );
    await client.call('copy.open', { ...request, acceptsLoss: true });
    await capture(client);
    await project.send('POST', '/copy');
    expect((await client.call('copy.close', undefined)).map(englishText)).toEqual([
      expect.stringContaining('was started again'),
    ]);
    await expectUntouched();
  });

  test('an update reaches the edits in a copied folder, and keeps the copy’s data', async () => {
    const app = readFileSync(path.join(project.folder, 'source/app.mjs'), 'utf8');
    const client = await openPanel();
    await client.call('copy.open', { ...request, update: true });
    const send = (method: 'GET' | 'POST', url: string) => project.sendToCopy(client, method, url);
    expect(await send('GET', '/greeting')).toBe('hello $default');
    await send('POST', '/copy');
    project.write('source/app.mjs', app.replace('hello ', 'edited '));
    onTestFinished(() => project.write('source/app.mjs', app));
    const { changes } = await client.call('projects.open', { name });
    expect(changes?.restarted).toContainEqual({ node: 'app', file: 'source/app.mjs' });
    await expect.poll(() => send('GET', '/greeting')).toBe('edited $default');
    expect((await send('GET', '/')).match(/\/original\/copy$/gm)).toHaveLength(PLACES.length);
    await client.call('copy.close', undefined);
    expect(await project.send('GET', '/greeting')).toBe('hello as started');
    expect(await project.containers()).toEqual(before?.containers);
    expect(await project.send('GET', '/')).not.toContain('/original/copy');
  });
});
