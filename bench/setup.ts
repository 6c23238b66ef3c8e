/**
 * `npm run bench:setup`: installs the tools that the benchmarks compare with, separately from the project's
 * dependencies. Debian packages come from apt-get (which needs root), npm packages from the lockfile in bench/peers.
 * Dask and Ray come from conda-forge, if micromamba is installed. Skips what is already installed, and prints the versions.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { peerVersions, PEERS_FOLDER } from './compute/peer-versions.ts';
import { PEERS_PYTHON } from './functions/commands.ts';

/** Maps each Debian package to the program that it installs. */
const PACKAGES = {
  haproxy: 'haproxy',
  'redis-server': 'redis-server',
  wrk: 'wrk',
  nginx: 'nginx-light',
  etcd: 'etcd-server',
  hey: 'hey',
};

function run(program: string, args: string[], folder?: string): void {
  const environment = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  // Installer output goes to stderr; stdout is reserved for results.
  execFileSync(program, args, { cwd: folder, stdio: ['ignore', 2, 2], env: environment });
}

function isThere(program: string): boolean {
  return spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
}

function installPackages(): void {
  const missing = Object.entries(PACKAGES).flatMap(([program, name]) => (isThere(program) ? [] : [name]));
  if (missing.length === 0) return;
  if (!isThere('apt-get')) throw new Error(`${missing.join(', ')} must be installed by hand: there is no apt-get here`);
  const sudo = process.getuid?.() === 0 || !isThere('sudo') ? [] : ['sudo'];
  const apt = (...args: string[]): void => {
    const [program = 'apt-get', ...rest] = [...sudo, 'apt-get', ...args];
    run(program, rest);
  };
  apt('update', '-qq');
  // Installing a Debian package starts its service, but the benchmarks start their own instances on free ports.
  apt('install', '-y', '-qq', '--no-install-recommends', ...missing);
}

function installModules(): void {
  const lock = createHash('sha256')
    .update(readFileSync(path.join(PEERS_FOLDER, 'package-lock.json')))
    .digest('hex');
  const stamp = path.join(PEERS_FOLDER, 'node_modules', '.installed-from');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lock) return;
  run('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], PEERS_FOLDER);
  writeFileSync(stamp, lock);
}

function installPython(): void {
  if (existsSync(PEERS_PYTHON) || !isThere('micromamba')) return;
  run('micromamba', [
    'create',
    '-y',
    '-q',
    '-p',
    PEERS_PYTHON,
    '-c',
    'conda-forge',
    'python=3.11',
    'distributed',
    'ray-core',
  ]);
}

installPackages();
installModules();
installPython();
process.stdout.write(`${peerVersions().join('\n')}\n`);
