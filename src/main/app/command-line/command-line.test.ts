import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { freezeDate } from '../panel/frozen-date.testing.ts';
import { PanelBench } from '../panel/panel.testing.ts';
import { fakePorts, RunningCommand, type FakeClusterOptions } from './command-line.testing.ts';

let home = '';
let running: RunningCommand[] = [];
beforeEach(() => {
  home = mkdtempSync(path.join(os.tmpdir(), 'orrery-cli-'));
  running = [];
});
afterEach(async () => {
  await Promise.all(running.map((command) => command.stop()));
  rmSync(home, { recursive: true, force: true });
});

function start(args: string[], cluster?: FakeClusterOptions): RunningCommand {
  const command = new RunningCommand(args, fakePorts(home, cluster));
  running.push(command);
  return command;
}

const run = (...args: string[]) => start(args).ended;

/** The nodes that `ps` does not list as ready; throws while there is no panel. */
async function notReady(): Promise<string[]> {
  const { nodes } = JSON.parse((await run('ps', '--json')).out) as { nodes: { id: string; state: string }[] };
  return nodes.filter(({ state }) => state !== 'ready').map(({ id }) => id);
}

const address = expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/);
const UP = {
  cluster: expect.any(String),
  engine: 'fake',
  endpoints: { master: address, headnode: address },
  nodes: [
    { id: 'master', role: 'master', state: 'ready' },
    { id: 'worker-1', role: 'worker', state: 'ready' },
    { id: 'headnode', role: 'headnode', state: 'ready' },
    { id: 'datanode-1', role: 'datanode', state: 'ready' },
  ],
};

/** Nothing listens on this port. */
const URL = 'http://127.0.0.1:9/';
const NOWHERE = path.join(import.meta.dirname, 'absent', 'file');
const SCENARIO = path.resolve(import.meta.dirname, '../../../../examples/scenarios/worker-dies.yaml');

test('accepts numbers up to the documented maximum', async () => {
  const { err } = await run('records', 'list', '--limit', '1000000');
  expect(err).toMatch(/^panel-absent/);
});

describe('bad usage', () => {
  test.each([
    ['no command', [], /Usage: orrery/],
    ['an unknown command', ['fly'], /^bad-usage: Unknown command 'fly'.* — See --help\.\n$/],
    ['an unknown option', ['up', '--fast'], /^bad-usage: Unknown option '--fast'/],
    ['a missing argument', ['kill'], /^bad-usage: Missing required argument 'node'/],
    ['a missing value', ['up', '--workers'], /^bad-usage: Option '--workers <n>' argument missing/],
    ['a number that is none', ['up', '--workers', 'many'], /^bad-usage: .*'--workers <n>'.*whole number from 0 to 500/],
    ['a negative number', ['up', '--workers=-1'], /^bad-usage: .*whole number/],
    ['a number too large', ['up', '--datanodes', '101'], /^bad-usage: .*from 0 to 100/],
    ['an unknown engine', ['up', '--engine', 'steam'], /^bad-usage: .*steam.*docker/],
    ['a bad name', ['up', '--name', 'My Cluster'], /^bad-usage: .*a-z, 0-9/],
    ['no nodes at all', ['spawn', 'worker', '0'], /^bad-usage: .*from 1 to 500/],
    ['one argument too many', ['ps', 'worker-1'], /^bad-usage: Too many arguments/],
    ['an unknown course', ['up', '--course-ports', 'salad,soup'], /^bad-usage: .*calculator, salad, lines, sockets/],
    ['courses that want one port', ['up', '--course-ports', 'calculator,sockets'], /^bad-usage: .*5000/],
    ['an unknown format', ['export', 'helm'], /^bad-usage: .*compose, kubernetes/],
    [
      'a report in no folder',
      ['load', '--target', URL, '--duration', '100ms', '--report', NOWHERE],
      /^bad-usage: .*ENOENT/,
    ],
    [
      'a table that is a folder',
      ['load', '--target', URL, '--duration', '100ms', '--csv', '/'],
      /^bad-usage: .*folder/,
    ],
    ['results in no folder', ['test', SCENARIO, '--junit', NOWHERE], /^bad-usage: .*ENOENT/],
    ['a recording in no folder', ['record', NOWHERE], /^bad-usage: .*ENOENT/],
    ['two ends of a project', ['close', '--leave', '--down'], /^bad-usage: .*'--leave' cannot be used with .*--down/],
    ['a port out of range', ['serve', '--port', '65536'], /^bad-usage: .*65535/],
  ])('%s: exit 2, an error code on stderr, nothing on stdout', async (_, args, text) => {
    const { code, out, err } = await run(...args);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toMatch(text);
  });
});

test.each([[], ['up'], ['ps'], ['spawn'], ['kill'], ['respawn'], ['clean'], ['doctor'], ['export'], ['serve']])(
  '%s --help: the help on stdout, exit 0',
  async (...command) => {
    const { code, out, err } = await run(...command, '--help');
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toMatch(new RegExp(`^Usage: orrery ${command.join(' ')}`));
  },
);

test.each([
  'ps',
  'ps --json',
  'spawn worker',
  'kill worker-1',
  'respawn worker-1',
  'scale',
  'scale on --max 3',
  'fault kill worker-1',
  'fault pause worker-1 --for 2s',
  'fault partition worker-1 master --one-way',
  'fault delay worker-1 --by 10ms',
  'heal',
  'faults',
  'close',
  'load --duration 1s',
  'load --stop',
  'records get a',
  'records put a b',
  'records delete a',
  'records list',
  'allow-origin http://localhost:5173',
  'link',
])('%s without a panel: exit 1 with panel-absent', async (command) => {
  expect(await run(...command.split(' '))).toEqual({
    code: 1,
    out: '',
    err: 'panel-absent: Orrery is not running — Start it with orrery up.\n',
  });
});

test.each([
  ['load --users 5 --rate 9', '--rate has no effect with --users'],
  ['load --think 1s', '--think has no effect without --users'],
  ['load --header a:b', '--header has no effect on a target that is not a URL'],
  ['load --target record --work 9ms', '--work has no effect on targets other than sync and durable'],
])('%s: warns about the ignored option and continues', async (command, text) => {
  const { code, err } = await run(...command.split(' '));
  expect({ code, err }).toEqual({ code: 1, err: expect.stringMatching(new RegExp(`^${text}\npanel-absent: `)) });
});

describe('up', () => {
  test('prints one JSON line when ready, keeps running, and cleans up on a signal', async () => {
    const up = start(['up', '--json', '--workers', '1', '--datanodes', '1']);
    const printed = await up.printed();
    expect(JSON.parse(printed)).toEqual(UP);
    expect(await Promise.race([up.ended, Promise.resolve('still running')])).toBe('still running');
    const { code, out, err } = await up.stop();
    expect(code).toBe(0);
    expect(out).toBe(printed);
    expect(err).toMatch(/^window: http:\/\/127\.0\.0\.1:\d+\/\?token=/);
    expect(err).toContain('starting the nodes\n');
    expect(existsSync(path.join(home, 'panel.json'))).toBe(false);
  });

  test('prints one human-readable line without --json', async () => {
    const up = start(['up']);
    expect(await up.printed()).toMatch(
      /^cluster \S+ on Fake engine: 9 of 9 nodes ready; master http:\S+, headnode http:\S+\n$/,
    );
    expect((await up.stop()).code).toBe(0);
  });

  test('exits cleanly if interrupted while starting', async () => {
    const up = start(['up', '--json'], { silent: ['headnode'] });
    await up.printed('err', /starting the nodes/);
    expect(await up.stop()).toMatchObject({ code: 0, out: '' });
  });

  test('starts the requested cluster even if a killed panel left a different one', async () => {
    const bench = new PanelBench({ home });
    const openPanel = async () => {
      await (await bench.running()).close('leave');
      return bench.open();
    };
    const up = new RunningCommand(['up', '--json', '--workers', '1', '--datanodes', '1'], {
      ...fakePorts(home),
      openPanel,
    });
    running.push(up);
    expect(JSON.parse(await up.printed())).toEqual(UP);
    expect(up.err).toMatch(/^the cluster \w+ is stopped$/m);
    expect((await up.stop()).code).toBe(0);
    await bench.close();
  });

  test('fails with not-ready and cleans up if a node does not become ready', async () => {
    const advance = freezeDate();
    const up = start(['up', '--json'], { silent: ['worker-2'], readyTimeoutMs: 200 });
    await expect.poll(notReady).toEqual(['worker-2']);
    advance(200);
    const { code, out, err } = await up.ended;
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(/not-ready: worker-2 did not become ready: waited \d+ ms for its registration with the master/);
    expect(existsSync(path.join(home, 'panel.json'))).toBe(false);
  });
});

describe('with a running panel', () => {
  test('ps --json prints the object that up printed', async () => {
    const up = start(['up', '--json', '--workers', '1', '--datanodes', '1']);
    const printed = await up.printed();
    expect(await run('ps', '--json')).toEqual({ code: 0, out: printed, err: '' });
    const { code, out } = await run('ps');
    expect(code).toBe(0);
    expect(out).toMatch(/^cluster .*\nNODE +ROLE +STATE +NOTE\nmaster +master +ready\nworker-1 +worker +ready\n/);
    await up.stop();
  });

  test('spawn waits until its nodes are ready', async () => {
    const up = start(['up', '--json', '--workers', '1']);
    await up.printed();
    expect(await run('spawn', 'worker', '2')).toEqual({ code: 0, out: 'worker-2 ready\nworker-3 ready\n', err: '' });
    expect(JSON.parse((await run('spawn', 'datanode', '--json')).out)).toEqual({
      nodes: [{ id: 'datanode-5', role: 'datanode', state: 'ready' }],
    });
    await up.stop();
  });

  test('spawn says which node did not become ready', async () => {
    const advance = freezeDate();
    const up = start(['serve', '--workers', '3'], { silent: ['worker-5'], readyTimeoutMs: 200 });
    await up.printed('err', /the cluster is ready/);
    const spawn = run('spawn', 'worker', '2');
    await expect.poll(notReady).toEqual(['worker-5']);
    advance(200);
    const { code, out, err } = await spawn;
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(/^not-ready: worker-5 did not/);
    await up.stop();
  });

  test('kill waits for the exits, and fails for unknown nodes', async () => {
    const up = start(['up', '--json']);
    await up.printed();
    expect(await run('kill', 'worker-1', 'datanode-2')).toEqual({
      code: 0,
      out: 'worker-1 killed\ndatanode-2 killed\n',
      err: '',
    });
    expect(await run('kill', 'worker-9', 'worker-2')).toEqual({
      code: 1,
      out: 'worker-2 killed\n',
      err: 'unknown-node: There is no node worker-9 — orrery ps lists the nodes.\n',
    });
    const { nodes } = JSON.parse((await run('ps', '--json')).out) as { nodes: { id: string; state: string }[] };
    expect(nodes.filter(({ state }) => state === 'dead').map(({ id }) => id)).toEqual([
      'worker-1',
      'worker-2',
      'datanode-2',
    ]);
    await up.stop();
  });

  test('a recording ends with the panel, and is kept', async () => {
    const up = start(['up', '--json']);
    await up.printed();
    const file = path.join(home, 'run.orrery');
    const recorded = start(['record', file]);
    await recorded.printed('err', /recording/);
    // Give the recording an event to capture.
    await run('kill', 'worker-1');
    await up.stop();
    expect(await recorded.ended).toMatchObject({ code: 0, out: expect.stringMatching(/run\.orrery: \d+ items/) });
    expect(gunzipSync(readFileSync(file)).toString()).toContain('"node-exited"');
  });

  test('clean stops the cluster, which makes `up` exit', async () => {
    const up = start(['up', '--json']);
    await up.printed();
    const end = up.ended;
    expect(await run('clean', '--yes')).toEqual({
      code: 0,
      out: 'removed 3 nodes, 1 network, 2 volumes\n',
      err: 'stopping the running cluster\n',
    });
    expect((await end).code).toBe(0);
  });

  test('ps fails with no-cluster after the cluster was stopped', async () => {
    const served = start(['serve']);
    await served.printed();
    await served.printed('err', /ready/);
    await run('clean', '--yes');
    expect(await run('ps')).toEqual({ code: 1, out: '', err: 'no-cluster: No cluster is running — Start one.\n' });
    expect((await served.stop()).code).toBe(0);
  });
});

test('serve prints only a one-time link on stdout', async () => {
  const served = start(['serve']);
  const url = (await served.printed()).trim();
  expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/\?token=[\w-]+$/);
  const statuses = async (link: string) => {
    const responses = [await fetch(link, { redirect: 'manual' }), await fetch(link, { redirect: 'manual' })];
    return responses.map(({ status }) => status);
  };
  expect(await statuses(url)).toEqual([303, 401]);
  expect(await statuses((await run('link')).out.trim())).toEqual([303, 401]);
  expect(await served.stop()).toMatchObject({ code: 0, out: `${url}\n` });
});

test('serve --open opens the panel that is already running', async () => {
  const served = start(['serve']);
  await served.printed();
  const { code, out, err } = await run('serve', '--open');
  expect({ code, err }).toEqual({ code: 0, err: 'Orrery is already running: opening its window in the browser\n' });
  expect((await fetch(out.trim(), { redirect: 'manual' })).status).toBe(303);
  await served.stop();
});

test('serve fails with port-taken if its port is in use', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  const { code, err } = await run('serve', '--port', String(port));
  other.close();
  expect(code).toBe(1);
  expect(err).toBe(
    `port-taken: Port ${port} is in use by another program — Stop that program, or choose another port. On macOS, AirPlay Receiver uses port 5000.\n`,
  );
});

test('clean asks before it removes a cluster or kept data', async () => {
  const up = start(['up', '--name', 'lecture']);
  await up.printed();
  const clean = start(['clean']);
  expect(await clean.ended).toEqual({ code: 1, out: '', err: 'nothing was removed\n' });
  expect(clean.asked).toEqual(['Remove the kept data of lecture?']);
  expect((await run('ps')).code).toBe(0);
  await up.stop();
});

test('clean without a panel says what it removed', async () => {
  expect(await run('clean', '--yes')).toEqual({ code: 0, out: 'removed 3 nodes, 1 network, 2 volumes\n', err: '' });
});

test('doctor prints findings and fixes, as text or JSON', async () => {
  const { code, out } = await run('doctor');
  expect({ code, out }).toEqual({
    code: 0,
    out: 'wrong    docker: no Docker socket\n         fix: Free at least 2 GiB.\nok       node: Node 24\n1 of 2 checks passed; 1 failed, 0 inconclusive\n',
  });
  expect(JSON.parse((await run('doctor', '--json')).out)).toMatchObject({
    checks: [{ id: 'docker' }, { id: 'node', ok: true, found: 'Node 24', fix: null }],
    verdict: 'fail',
    coverage: { total: 2, passed: 1, failed: 1, inconclusive: 0 },
  });
  expect((await run('doctor', '--strict')).code).toBe(1);
});

describe('export', () => {
  test('writes owner-only files, and overwrites only with --force', async () => {
    const folder = path.join(home, 'export');
    const first = await run('export', 'compose', '--out', folder, '--workers', '1');
    expect(first).toEqual({ code: 0, out: `${folder}${path.sep}compose.yaml\n${folder}${path.sep}.env\n`, err: '' });
    expect(statSync(path.join(folder, '.env')).mode & 0o777).toBe(process.platform === 'win32' ? 0o666 : 0o600);
    const compose = readFileSync(path.join(folder, 'compose.yaml'), 'utf8');
    expect(compose).toContain('worker-1:');
    expect(compose).not.toContain('worker-2:');
    const second = await run('export', 'compose', '--out', folder, '--workers', '2');
    expect(second).toMatchObject({
      code: 2,
      out: '',
      err: expect.stringMatching(/^bad-usage: .*compose\.yaml.*--force/),
    });
    expect(readFileSync(path.join(folder, 'compose.yaml'), 'utf8')).toBe(compose);
    expect((await run('export', 'compose', '--out', folder, '--workers', '2', '--force')).code).toBe(0);
    expect(readFileSync(path.join(folder, 'compose.yaml'), 'utf8')).toContain('worker-2:');
  });

  test('writes the course log to a file or to stdout', async () => {
    const line = '[05/03/2026, 06:08:09] Alive 40123\n';
    const folder = path.join(home, 'log');
    const file = path.join(folder, 'course.log');
    expect(await run('export', 'course-log', '--out', '-')).toEqual({ code: 0, out: line, err: '' });
    expect(await run('export', 'course-log', '--out', folder)).toEqual({ code: 0, out: `${file}\n`, err: '' });
    expect(readFileSync(file, 'utf8')).toBe(line);
    expect((await run('export', 'course-log', '--out', folder)).err).toMatch(/^bad-usage: .*course\.log.*--force/);
    const broken = {
      ...fakePorts(home),
      async *courseLog() {
        yield* [];
        await Promise.reject(new Error('no log'));
      },
    };
    expect(await new RunningCommand(['export', 'course-log', '--out', folder, '--force'], broken).ended).toMatchObject({
      code: 1,
    });
    expect(readFileSync(file, 'utf8')).toBe(line);
    expect((await run('export', 'compose', '--out', '-')).err).toMatch(/^bad-usage: only course-log/);
  });
});
