// Stops an npm script when npm is killed: it forwards only SIGINT and SIGTERM. Must work on old versions of Node: see
// bootstrap.mjs.
import path from 'node:path';

const POLL_MS = 200;

/**
 * Sends this process SIGTERM once npm is gone. Does nothing unless this process is a script of the package in `root`,
 * so Orrery started with nohup or setsid outlives its parent.
 */
export function stopWithNpm(root) {
  const { npm_package_json: manifest, npm_lifecycle_script: script = '' } = process.env;
  const [, file = ''] = /^exec node (\S+)/.exec(script) ?? [];
  const isOwnScript = manifest === path.join(root, 'package.json') && path.join(root, file) === process.argv[1];
  // Windows has neither signals nor reparenting.
  if (!isOwnScript || process.platform === 'win32') return;
  // Child processes must not take themselves for the script.
  delete process.env.npm_lifecycle_script;
  const npm = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === npm) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, POLL_MS).unref();
}
