// Opens Orrery in Electron, or in the browser when Electron cannot be downloaded or started.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { become } from './become.mjs';
import { extrasFolder, root } from './bootstrap.mjs';
import { build } from './build.mjs';
import {
  blockedHint,
  electronEnvironment,
  electronPath,
  fetchElectron,
  sandboxRemedy,
  windowObstacle,
} from './electron-binary.mjs';
import { addPackages } from './install.mjs';

/** A failure within this time counts as a failure to start, such as a missing library. */
const EARLY_MS = 10_000;
const modules = path.join(extrasFolder, 'node_modules');

/** Runs Orrery until it quits, then exits the process. */
export async function openPanel(args) {
  const reason = await tryElectron(args, async () => ({}));
  process.stderr.write(`${reason}: Orrery opens in the browser.\n`);
  process.argv.splice(2, Infinity, 'serve', '--open', ...args);
  await import('./headless.mjs');
}

/**
 * Builds, runs Orrery in Electron and exits with it. Resolves to the reason when Electron is unavailable. `prepare` is
 * called just before Electron starts and resolves to additional environment variables.
 */
export async function tryElectron(args, prepare) {
  const obstacle = windowObstacle(process.env, process.platform, process.getuid?.());
  const [failure] = await Promise.all([obstacle ?? getElectron(), build()]);
  return failure ?? runElectron(args, await prepare());
}

/** Resolves to null when Electron is here, else to why it is not. */
async function getElectron() {
  if (electronPath(modules) !== null) return null;
  const { electron: version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')).devDependencies;
  process.stderr.write(`fetching Electron ${version} for the window (once); npm run serve needs none\n`);
  if (modules !== path.join(root, 'node_modules') && (await addPackages(extrasFolder, { electron: version })) !== 0)
    return 'Electron could not be installed';
  const reason = await fetchElectron(modules);
  return reason && `Electron could not be fetched: ${reason}. The next start tries again`;
}

/** Ends the process as Electron ends; resolves to the reason when it cannot run here. */
async function runElectron(args, env) {
  const electron = electronPath(modules);
  const remedy = sandboxRemedy(electron);
  if (remedy !== null) return `Electron needs its sandbox helper to belong to root here, once: ${remedy}\nUntil then`;
  const startedMs = Date.now();
  const code = await become(electron, [root, ...args], { env: { ...electronEnvironment(process.env), ...env } }).catch(
    (error) => error,
  );
  if (code instanceof Error) return `Electron could not be started: ${code.message}${blockedHint(process.platform)}`;
  if (code === 0 || Date.now() - startedMs > EARLY_MS) process.exit(code);
  return code === 127
    ? 'Electron lacks a system library (see above; on Debian and Ubuntu: sudo apt install libgtk-3-0 libnss3 libgbm1 libasound2)'
    : `Electron ended with code ${code}`;
}
