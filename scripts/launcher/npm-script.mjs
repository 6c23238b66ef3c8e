// What differs when npm runs one of Orrery's own scripts. Must work on old versions of Node: see bootstrap.mjs.
import path from 'node:path';

const POLL_MS = 200;

/**
 * Whether this process is a script of the package in `root`. It is not when started with nohup or setsid, or by a script
 * of the user's own package.
 */
export function isOwnScript(root) {
  const { npm_package_json: manifest, npm_lifecycle_script: script = '' } = process.env;
  const [, file = ''] = /^exec node (\S+)/.exec(script) ?? [];
  return manifest === path.join(root, 'package.json') && path.join(root, file) === process.argv[1];
}

/** Sends this process SIGTERM once npm is gone: npm forwards only SIGINT and SIGTERM. */
export function stopWithNpm() {
  // Windows has neither signals nor reparenting.
  if (process.platform === 'win32') return;
  const npm = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === npm) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, POLL_MS).unref();
}

/** Undoes the changes of npm that would alter the user's commands, which inherit this environment. */
export function restoreUserEnvironment() {
  // npm prepends node_modules/.bin of the package and of each ancestor, then its own node-gyp-bin.
  const folders = (process.env.PATH ?? '').split(path.delimiter);
  const last = folders.findIndex((folder) => path.basename(folder) === 'node-gyp-bin');
  process.env.PATH = folders.slice(last + 1).join(path.delimiter);
  // From `npm run --silent` and Orrery's .npmrc. The first would hide the errors of the user's npm.
  delete process.env.npm_config_loglevel;
  delete process.env.npm_config_install_links;
  // Child processes must not take themselves for the script.
  delete process.env.npm_lifecycle_script;
}
