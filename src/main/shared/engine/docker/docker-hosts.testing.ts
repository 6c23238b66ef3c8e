/**
 * Extra Docker hosts for tests: local daemons, each in its own network namespace, joined by a bridge. Adds only one
 * interface to the machine's own network. Needs root or sudo.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { pingDocker } from './docker-engine-client.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const asRoot = process.getuid?.() === 0 ? [] : ['sudo', '-n'];
const run = (...command: string[]) => promisify(execFile)('env', [...asRoot, ...command]);
const ip = (...args: string[]) => run('ip', ...args);
const enter = (space: string): string[] => [...asRoot, 'nsenter', `--net=/run/netns/${space}`];
const DOCKER_PORT = 2375;

export type TestHost = {
  name: string;
  address: string;
  /** The daemon's address, in the format of DOCKER_HOST. */
  docker: string;
  /** The command that runs its arguments in this host's network. */
  enter: string[];
  /** Brings its network link up or down. */
  plug(isIn: boolean): Promise<void>;
  /** Restarts its daemon; resolves when that responds. */
  restart(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>;
};

export type TestHosts = {
  hosts: TestHost[];
  /** Changes this machine's address in the test network. */
  move(): Promise<void>;
  end(): Promise<void>;
};

/** Starts `count` Docker daemons. If one does not start, throws an error with the end of its log. */
export async function startDockerHosts(count: number): Promise<TestHosts> {
  const release = await acquireLock();
  const id = `ot${randomBytes(3).toString('hex')}`;
  const subnet = `10.${randomInt(200, 250)}.${randomInt(1, 250)}`;
  const folder = await mkdtemp(path.join(os.tmpdir(), 'orrery-hosts-'));
  const daemons = new Map<string, ChildProcess>();
  const spaces = [`${id}-s`];
  const end = async () => {
    for (const daemon of daemons.values()) await ended(daemon, 'SIGTERM');
    await ip('link', 'del', `${id}-0`).catch(() => undefined);
    for (const space of spaces) await ip('netns', 'del', space).catch(() => undefined);
    await run('rm', '-rf', folder);
    release();
  };
  try {
    await ip('netns', 'add', `${id}-s`);
    await ip('-n', `${id}-s`, 'link', 'add', 'switch', 'type', 'bridge');
    await ip('-n', `${id}-s`, 'link', 'set', 'switch', 'up');
    await ip('link', 'add', `${id}-0`, 'type', 'veth', 'peer', 'name', 'port0', 'netns', `${id}-s`);
    await ip('-n', `${id}-s`, 'link', 'set', 'port0', 'master', 'switch', 'up');
    await ip('addr', 'add', `${subnet}.1/24`, 'dev', `${id}-0`);
    await ip('link', 'set', `${id}-0`, 'up');
    const hosts: TestHost[] = [];
    for (let at = 1; at <= count; at++) {
      const space = `${id}-${at}`;
      spaces.push(space);
      const address = `${subnet}.${10 + at}`;
      await connect(id, at, address, subnet);
      const name = `host-${at}`;
      const start = () => daemons.set(name, startDaemon(space, path.join(folder, name), address));
      start();
      const plug = async (isIn: boolean) => {
        await ip('-n', `${id}-s`, 'link', 'set', `port${at}`, isIn ? 'up' : 'down');
      };
      const restart = async (signal: 'SIGTERM' | 'SIGKILL') => {
        const daemon = daemons.get(name);
        if (daemon !== undefined) await ended(daemon, signal);
        start();
        await awaitDaemon(address, path.join(folder, `${name}.log`));
      };
      hosts.push({ name, address, docker: `tcp://${address}:${DOCKER_PORT}`, enter: enter(space), plug, restart });
    }
    await Promise.all(hosts.map(({ name, address }) => awaitDaemon(address, path.join(folder, `${name}.log`))));
    const move = async () => {
      await ip('addr', 'flush', 'dev', `${id}-0`);
      await ip('addr', 'add', `${subnet}.2/24`, 'dev', `${id}-0`);
    };
    return { hosts, move, end };
  } catch (error) {
    await end();
    throw error;
  }
}

async function ended(daemon: ChildProcess, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  if (daemon.exitCode !== null || daemon.signalCode !== null) return;
  daemon.kill(signal);
  await once(daemon, 'exit');
}

/**
 * Serializes tests, because the machine's Docker can be in only one Swarm. The lock is released if this process dies.
 */
async function acquireLock(): Promise<() => void> {
  const lock = path.join(os.tmpdir(), 'orrery-test-hosts.lock');
  const holder = spawn('flock', [lock, 'sh', '-c', 'echo; exec cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(holder.stdout, 'data');
  return () => holder.stdin.end();
}

async function connect(id: string, at: number, address: string, subnet: string): Promise<void> {
  const space = `${id}-${at}`;
  await ip('netns', 'add', space);
  await ip('link', 'add', `port${at}`, 'netns', `${id}-s`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', space);
  await ip('-n', `${id}-s`, 'link', 'set', `port${at}`, 'master', 'switch', 'up');
  await ip('-n', space, 'addr', 'add', `${address}/24`, 'dev', 'eth0');
  await ip('-n', space, 'link', 'set', 'eth0', 'up');
  await ip('-n', space, 'link', 'set', 'lo', 'up');
  await ip('-n', space, 'route', 'add', 'default', 'via', `${subnet}.1`);
}

/**
 * Shell command that starts a test daemon. It runs in a private mount namespace, so the daemon's mounts vanish with it
 * and the machine's containerd is hidden. The daemon is terminated when this process exits.
 */
const START = 'mkdir -p /run/containerd && mount -t tmpfs tmpfs /run/containerd && exec dockerd "$@"';

function startDaemon(space: string, folder: string, address: string): ChildProcess {
  const log = createWriteStream(`${folder}.log`, { flags: 'a' });
  const daemon = spawn(
    'env',
    [
      ...enter(space),
      'setpriv',
      '--pdeathsig=TERM',
      'unshare',
      '--mount',
      'sh',
      '-c',
      START,
      'sh',
      `--data-root=${folder}/data`,
      `--exec-root=${folder}/run`,
      `--pidfile=${folder}.pid`,
      '--exec-opt=native.cgroupdriver=cgroupfs',
      '--tls=false',
      `--host=tcp://${address}:${DOCKER_PORT}`,
    ],
    { stdio: ['ignore', 'pipe', 'pipe'] },
  );
  daemon.stdout.pipe(log, { end: false });
  daemon.stderr.pipe(log, { end: false });
  return daemon;
}

async function awaitDaemon(host: string, log: string): Promise<void> {
  const deadline = performance.now() + WAIT_TIMEOUT_MS;
  for (;;) {
    try {
      return await pingDocker({ host, port: DOCKER_PORT, tls: null }, 1_000);
    } catch (error) {
      if (performance.now() < deadline) await delay(50);
      else throw new Error(`dockerd did not start: ${(await readFile(log, 'utf8')).slice(-2_000)}`, { cause: error });
    }
  }
}
