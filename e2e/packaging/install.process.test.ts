/**
 * Installs Orrery in each way that npm offers, as an ordinary user, and runs a cluster and a network fault. Node 24 has the
 * newest npm, or the version in `ORRERY_TEST_NPM`. Node 20 has its own.
 * @module-tag docker
 * @module-tag registry
 * @module-tag stock-node
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import { build } from '../../scripts/launcher/build.mjs';
import { addPackages } from '../../scripts/launcher/install.mjs';
import { LONG_TEST_TIMEOUT_MS } from '../../scripts/test/timeouts.ts';
import { stockNodeFolder } from '../../scripts/test/requirements.mjs';
import { exampleFiles } from './examples.ts';
import { copyWorkingTree } from './working-tree.ts';

const run = promisify(execFile);
const ROOT = path.resolve(import.meta.dirname, '../..');
/** When run as root, the tests switch to an unprivileged id, in the group that may use Docker. */
const user =
  process.getuid?.() === 0
    ? { uid: 65_534, gid: statSync('/var/run/docker.sock', { throwIfNoEntry: false })?.gid ?? 65_534 }
    : {};
const work = mkdtempSync(path.join(os.tmpdir(), 'orrery-install-'));
const home = path.join(work, 'home');
const prefix = path.join(work, 'global');
const repository = path.join(work, 'repository');
/** For each Node version, the folder with its `node`, `npm` and `npx`. */
const nodes = { current: path.join(work, 'node'), older: stockNodeFolder(20) };
type NodeName = keyof typeof nodes;
let tarball = '';

/** npm's registry settings, for a user without a configuration. */
const network: NodeJS.ProcessEnv = {};

const environment = (node: NodeName): NodeJS.ProcessEnv => ({
  // Omits the variables that npm set for the script running these tests.
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_OPTIONS|ORRERY_)/i.test(name))),
  ...network,
  PATH: `${nodes[node]}:${prefix}/bin:/usr/local/bin:/usr/bin:/bin`,
  HOME: home,
  TMPDIR: work,
  npm_config_cache: path.join(work, 'cache'),
  npm_config_prefix: prefix,
  npm_config_update_notifier: 'false',
  ORRERY_PORTS: POOL_PORTS,
});

/** Runs npm as the user, with that Node. */
async function asUser(node: NodeName, args: string[], cwd = home): Promise<string> {
  const { stdout } = await run(path.join(nodes[node], 'npm'), args, {
    cwd,
    env: environment(node),
    ...user,
  });
  return stdout;
}

beforeAll(async () => {
  chmodSync(work, 0o777);
  for (const folder of [home, prefix, nodes.current]) mkdirSync(folder);
  cpSync(process.execPath, path.join(nodes.current, 'node'));
  for (const name of ['registry', 'cafile', 'https-proxy']) {
    const value = (await run('npm', ['config', 'get', name])).stdout.trim();
    if (value !== 'null') network[`npm_config_${name.replace('-', '_')}`] = value;
  }
  expect(await addPackages(path.join(work, 'npm'), { npm: process.env['ORRERY_TEST_NPM'] ?? 'latest' })).toBe(0);
  for (const name of ['npm', 'npx'])
    symlinkSync(path.join(work, 'npm/node_modules/.bin', name), path.join(nodes.current, name));
  // The current working tree, as a Git repository that the user can read.
  copyWorkingTree(ROOT, repository);
  const git = (...args: string[]) =>
    run('git', ['-c', 'user.name=t', '-c', 'user.email=t@localhost', ...args], { cwd: repository });
  await git('init', '--quiet');
  await git('config', 'core.compression', '0');
  await git('add', '--all');
  await git('commit', '--quiet', '--message', 'as it is');
  await build();
  const packed = await run('npm', ['pack', '--silent', '--pack-destination', work], { cwd: ROOT });
  tarball = path.join(work, packed.stdout.trim());
  await run('chown', ['-R', `${process.getuid?.() === 0 ? 65_534 : process.getuid?.()}`, home, prefix, repository]);
});
afterAll(() => rmSync(work, { recursive: true, force: true }));

type Report = { endpoints: { master: string; headnode: string } };

/** Starts a small cluster with this command, runs a calculation, stores a record, and stops it. */
async function expectCluster(node: NodeName, command: string, args: string[] = []): Promise<void> {
  const options = ['up', '--engine', 'process', '--workers', '1', '--datanodes', '2', '--json'];
  const child = spawn(command, [...args, ...options], {
    cwd: home,
    env: environment(node),
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
    ...user,
  });
  let said = '';
  child.stderr.on('data', (text) => (said += String(text)));
  const exited = once(child, 'exit');
  // `close` also waits for npx's child to exit.
  const closed = once(child, 'close');
  try {
    const line = await Promise.race([once(createInterface(child.stdout), 'line'), exited.then(() => null)]);
    expect(line, said).not.toBeNull();
    await expectWork(JSON.parse(String(line?.[0])) as Report);
  } finally {
    // Signal the process group, like Ctrl-C in a terminal: npx does not forward signals.
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGINT');
    await closed;
  }
  expect(said).toMatch(/^stopping$/m);
}

async function expectWork({ endpoints }: Report): Promise<void> {
  const task = await fetch(`${endpoints.master}/submit-task?wait=10s`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ payload: '4 * (2 + 3)' }),
  });
  expect(await task.json()).toMatchObject({ result: '20' });
  const record = `${endpoints.headnode}/records/greeting`;
  expect((await fetch(record, { method: 'PUT', body: 'hello' })).ok).toBe(true);
  expect(await (await fetch(record)).text()).toBe('hello');
}

/** The README's function, saved in a folder of the user's. */
async function expectFunction(command: string, args: string[] = []): Promise<void> {
  const [, source = ''] = /```python\n(.*?)```/s.exec(readFileSync(path.join(ROOT, 'README.md'), 'utf8')) ?? [];
  const folder = path.join(work, 'words');
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'count.py'), source);
  writeFileSync(path.join(folder, 'a.txt'), 'one three');
  const words = ['run', path.join(folder, 'count.py'), path.join(folder, 'a.txt'), '--engine', 'process', '--fresh'];
  const { stdout } = await run(command, [...args, ...words], { cwd: home, env: environment('current'), ...user });
  expect(JSON.parse(stdout)).toMatchObject({ result: { words: 2, mean_length: 4 } });
}

/** A check gets a verdict only if its fault was in force. */
async function expectNetworkFault(folder: string, command: string, args: string[] = []): Promise<void> {
  const env = { ...environment('current'), COMPOSE_PROJECT_NAME: path.basename(work).toLowerCase() };
  const check = ['resilience', path.join(folder, 'examples/tickets'), '--only', 'api -> seats', '--faults', 'refused'];
  const { stdout } = await run(command, [...args, ...check, '--json'], { cwd: home, env, ...user });
  expect(JSON.parse(stdout)).toMatchObject({ outcome: 'done', coverage: { judged: 1 } });
}

/** The arguments of the guide's `npm install -g` for addresses of this kind, with a real address. */
function documentedInstall(scheme: string, address: string): string[] {
  const commands = readFileSync(path.join(ROOT, 'docs/install.md'), 'utf8').matchAll(
    /`npm (install -g[^`]*) ([^`\s]+)`/g,
  );
  const [, words = ''] = [...commands].find(([, , target]) => target?.startsWith(scheme)) ?? [];
  return [...words.split(' '), address];
}

/**
 * Runs a cluster, a function and a network fault with Node 24, then a cluster with the older Node and a read-only package folder, as after `sudo npm install`.
 */
async function expectBoth(folder: () => string, command: string, args?: string[]): Promise<void> {
  await expectCluster('current', command, args);
  await expectFunction(command, args);
  await expectNetworkFault(folder(), command, args);
  chmodSync(folder(), 0o555);
  await expectCluster('older', command, args);
  chmodSync(folder(), 0o755);
}

const megabytes = async (folder: string) => Number((await run('du', ['-sm', folder])).stdout.split('\t')[0]);

test('npm install -g of the tarball takes under 60 MB and uninstalls cleanly', async () => {
  await using server = createServer((_request, response) => response.end(readFileSync(tarball))).listen(0, '127.0.0.1');
  await once(server, 'listening');
  await asUser('older', documentedInstall('./', tarball));
  await asUser('older', ['uninstall', '--global', 'orrery']);
  await asUser(
    'current',
    documentedInstall('https:', `http://127.0.0.1:${(server.address() as AddressInfo).port}/orrery.tgz`),
  );
  expect(await megabytes(prefix)).toBeLessThan(60);
  expect(exampleFiles(path.join(prefix, 'lib/node_modules/orrery'))).toEqual(exampleFiles(ROOT));
  const builtAtMs = () => statSync(path.join(prefix, 'lib/node_modules/orrery/out/.built-from')).mtimeMs;
  const installedAtMs = builtAtMs();
  await expectBoth(() => path.join(prefix, 'lib/node_modules/orrery'), 'orrery');
  expect(builtAtMs(), 'the tarball built itself again').toBe(installedAtMs);
  await asUser('current', ['uninstall', '--global', 'orrery']);
  expect([...readdirSync(path.join(prefix, 'bin')), ...readdirSync(path.join(prefix, 'lib/node_modules'))]).toEqual([]);
});

test('npx runs the tarball', async () => {
  const cached = () =>
    path.join(work, 'cache/_npx', readdirSync(path.join(work, 'cache/_npx'))[0] ?? '', 'node_modules/orrery');
  await expectBoth(cached, 'npx', ['--yes', `file:${tarball}`]);
});

test(
  'a local or global install from a git URL builds itself on first start',
  { timeout: LONG_TEST_TIMEOUT_MS },
  async () => {
    const project = path.join(home, 'project');
    const local = path.join(project, 'node_modules/orrery');
    const address = `git+file://${repository}`;
    await asUser('current', ['install', '--allow-git=all', '--prefix', project, address]);
    await expectCluster('current', path.join(project, 'node_modules/.bin/orrery'));
    await asUser('current', documentedInstall('git+', address));
    const all = path.join(prefix, 'lib/node_modules/orrery');
    // One build is enough to show that building works.
    cpSync(path.join(local, 'out'), path.join(all, 'out'), { recursive: true });
    await run('chown', ['-R', '--reference', all, path.join(all, 'out')]);
    await expectBoth(() => all, 'orrery');
  },
);
