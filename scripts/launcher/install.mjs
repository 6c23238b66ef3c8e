// Installs missing dependencies with npm. Must work on old versions of Node: see bootstrap.mjs.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { become } from './become.mjs';
import { withLock } from './folder-lock.mjs';
import { npmCommand } from './npm.mjs';

// No dependency needs its install script: native code comes prebuilt.
const FLAGS = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
/** The folder scripts/node as a package. It has no code; it only pulls in Node 24 on Linux. */
export const NODE_PACKAGE = 'orrery-node';

/** The package that holds Node for this machine, and its version, which is undefined where there is no such package. */
export const PLATFORM_NODE = `node-${process.platform}-${process.arch}`;
export const pinnedNodeVersion = readJson(new URL('../node/package.json', import.meta.url)).optionalDependencies[
  PLATFORM_NODE
];

/** Not the link in node_modules/.bin: npm 9 and 10 delete that when they skip the other processor's package. */
export const nodeBinary = (folder) => path.join(folder, 'node_modules', PLATFORM_NODE, 'bin', 'node');

/**
 * Runs `npm ci` in a clone unless node_modules matches the lockfile and, with `node`, contains Node. Exits with npm's
 * code on failure.
 */
export async function installDependencies(root, { node }) {
  const isCurrent = () => matchesLockfile(root) && (!node || existsSync(nodeBinary(root)));
  if (isCurrent()) return;
  mkdirSync(path.join(root, '.cache'), { recursive: true });
  const code = await withLock(path.join(root, '.cache', 'installing'), () => {
    // The previous holder of the lock may have installed everything.
    if (isCurrent()) return 0;
    process.stderr.write('installing dependencies (once)\n');
    // The build needs both, whatever NODE_ENV or `omit` says.
    return npm(root, ['ci', '--include=dev', '--include=optional']);
  });
  if (code !== 0) process.exit(code);
}

/** Adds packages at exact versions to a folder without a lockfile. Resolves to npm's exit code. */
export function addPackages(folder, packages) {
  mkdirSync(folder, { recursive: true });
  if (!existsSync(path.join(folder, 'package.json'))) writeFileSync(path.join(folder, 'package.json'), '{}\n');
  const specs = Object.entries(packages).map(([name, version]) => `${name}@${version}`);
  // Overrides options inherited from an outer npm command, such as --global.
  return npm(folder, ['install', '--location=project', `--prefix=${folder}`, '--save-exact', ...specs]);
}

function npm(cwd, command) {
  const { program, args } = npmCommand([...command, ...FLAGS]);
  const env = { ...process.env };
  if (pinnedNodeVersion !== undefined) {
    const preload = fileURLToPath(new URL('target-node.cjs', import.meta.url));
    env.NODE_OPTIONS = `${env.NODE_OPTIONS ?? ''} --require ${JSON.stringify(preload)}`;
    env.ORRERY_TARGET_NODE = pinnedNodeVersion;
  }
  // stdout is reserved for the command's result.
  return become(program, args, { cwd, env, stdio: ['ignore', 2, 2] });
}

/** True when every required package is installed, and every installed package has the lockfile's version. */
function matchesLockfile(root) {
  const { '': _project, ...locked } = readJson(path.join(root, 'package-lock.json')).packages;
  // npm writes this file last, so an interrupted installation has none.
  const record = path.join(root, 'node_modules', '.package-lock.json');
  if (!existsSync(record)) return false;
  const installed = readJson(record).packages;
  const mayBeAbsent = (place) => locked[place].optional || place === `node_modules/${NODE_PACKAGE}`;
  return (
    Object.keys(locked).every((place) => place in installed || mayBeAbsent(place)) &&
    Object.entries(installed).every(([place, { version }]) => locked[place]?.version === version) &&
    Object.keys(installed).every((place) => mayBeAbsent(place) || hasNativeCode(locked[place], locked, installed))
  );
}

/**
 * Native code comes in optional packages, one for each platform and C library. A plain `npm ci` on an old Node silently
 * skips them.
 */
function hasNativeCode({ optionalDependencies = {} }, locked, installed) {
  const fitting = Object.keys(optionalDependencies)
    .map((name) => `node_modules/${name}`)
    .filter((place) => locked[place]?.os?.includes(process.platform) && locked[place].cpu?.includes(process.arch));
  return fitting.length === 0 || fitting.some((place) => place in installed);
}

function readJson(file) {
  return JSON.parse(readFileSync(file, 'utf8'));
}
