// Locates and downloads Electron's binary, which npm does not install, and checks whether it can run here.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { npmCommand } from './npm.mjs';

/** The path of Electron's executable; null when it is not installed. `modules`: the node_modules that has `electron`. */
export function electronPath(modules) {
  const folder = path.join(modules, 'electron');
  try {
    const override = process.env.ELECTRON_OVERRIDE_DIST_PATH;
    if (override) {
      const executable = path.join(override, process.platform === 'win32' ? 'electron.exe' : 'electron');
      return existsSync(executable) ? executable : null;
    }
    const executable = path.join(folder, 'dist', readFileSync(path.join(folder, 'path.txt'), 'utf8'));
    const { version } = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8'));
    const installed = readFileSync(path.join(folder, 'dist', 'version'), 'utf8')
      .trim()
      .replace(/^v/, '');
    return installed === version && existsSync(executable) ? executable : null;
  } catch {
    return null;
  }
}

/** Why a window cannot be opened on this machine, whatever is installed; null when it can. */
export function windowObstacle(env, platform, userId) {
  if (platform !== 'linux') return null;
  if (!env.DISPLAY && !env.WAYLAND_DISPLAY) return 'There is no screen here';
  // Electron's sandbox does not run as root, and Orrery does not run without the sandbox.
  return userId === 0 ? 'Electron does not run as root' : null;
}

/** The environment in which Electron starts as an application. */
export function electronEnvironment(env) {
  // The terminals of some editors export this, which would make Electron a plain Node.
  const { ELECTRON_RUN_AS_NODE: _asNode, ...others } = env;
  // The image of the containers is made from a Node of this machine, which Electron is not.
  return { ...others, ORRERY_NODE_BINARY: process.execPath };
}

/** The likely cause when the system refuses to load Electron's native code, as the end of a sentence. */
export const blockedHint = (platform) =>
  platform === 'win32' ? '; Smart App Control blocks unsigned programs (Windows Security, App & browser control)' : '';

/**
 * Command that gives Electron its sandbox where Linux forbids user namespaces to ordinary programs, as Ubuntu does; null where
 * it has one.
 */
export function sandboxRemedy(executable) {
  if (process.platform !== 'linux') return null;
  const helper = path.join(path.dirname(executable), 'chrome-sandbox');
  const { uid, mode } = statSync(helper, { throwIfNoEntry: false }) ?? { uid: 0, mode: 0o4755 };
  if (uid === 0 && (mode & 0o4000) !== 0) return null;
  const { status } = spawnSync('unshare', ['--user', '--map-root-user', 'true'], { stdio: 'ignore' });
  // Without `unshare` this cannot be checked; Electron will report the problem itself.
  if (status === 0 || status === null) return null;
  return `sudo chown root '${helper}' && sudo chmod 4755 '${helper}'`;
}

/**
 * Downloads the binary, with no overall timeout. Resolves to null on success, else to a short reason. An interrupted
 * download resumes on the next attempt.
 */
export async function fetchElectron(modules, platform = process.platform) {
  const folder = path.join(modules, 'electron');
  // install.js would find this out only after the download, at every start.
  const unzipper = spawnSync(process.execPath, ['-e', "require('@electron-internal/extract-zip')"], { cwd: folder });
  if (unzipper.status !== 0) return `its unzipper cannot be loaded${blockedHint(platform)}`;
  const cache = path.join(modules, '.cache', 'orrery');
  const args = ['--import', new URL('resuming-fetch.mjs', import.meta.url).href, path.join(folder, 'install.js')];
  const env = {
    ...process.env,
    ...npmNetwork(),
    // Without this, Node's fetch ignores the proxy.
    NODE_USE_ENV_PROXY: '1',
    ELECTRON_GET_NO_PROGRESS: '1',
    electron_config_cache: path.join(cache, 'electron'),
    ORRERY_DOWNLOAD_PART: path.join(cache, 'electron.part'),
  };
  return new Promise((resolve) => {
    const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    let said = '';
    child.stdout.on('data', (text) => (said += text));
    child.on('error', (error) => resolve(error.message));
    child.on('close', () => {
      rmSync(env.electron_config_cache, { recursive: true, force: true });
      const [reason] = said.split('\n');
      resolve(electronPath(modules) === null ? reason.replace(/^\w*Error: /, '') : null);
    });
  });
}

/** npm's proxy and CA settings, which must work wherever npm could install. */
function npmNetwork() {
  const { program, args } = npmCommand(['config', 'get', 'https-proxy', 'cafile']);
  const { stdout } = spawnSync(program, args, { encoding: 'utf8' });
  const valueOf = (name) => new RegExp(`^${name}=(?!null$)(.+)$`, 'm').exec(stdout ?? '')?.[1];
  const variables = { HTTPS_PROXY: valueOf('https-proxy'), NODE_EXTRA_CA_CERTS: valueOf('cafile') };
  return Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== undefined));
}
