/** Folders where Docker products install `docker` and its plugins. A desktop app's PATH often lacks them. */
import os from 'node:os';
import path from 'node:path';

const WINDOWS = [
  'C:\\Program Files\\Docker\\Docker\\resources\\bin',
  'C:\\Program Files\\Docker\\cli-plugins',
  'C:\\Program Files\\Rancher Desktop\\resources\\resources\\win32\\bin',
  // It has the `sh` for the scripts of findings.
  'C:\\Program Files\\Git\\bin',
];
const UNIX = [
  '/usr/local/bin',
  '/opt/homebrew/bin',
  '/home/linuxbrew/.linuxbrew/bin',
  '/snap/bin',
  '/Applications/Docker.app/Contents/Resources/bin',
];
/** Docker's plugin folders. The Compose binary in them also works without the `docker` command. */
const PLUGINS = ['/usr/local/lib/docker/cli-plugins', '/usr/libexec/docker/cli-plugins', '/usr/lib/docker/cli-plugins'];
const IN_HOME = ['.docker/bin', '.orbstack/bin', '.rd/bin', '.docker/cli-plugins'];

export function toolFolders(platform: NodeJS.Platform = process.platform, home = os.homedir()): string[] {
  const inHome = IN_HOME.map((folder) => path.join(home, folder));
  return platform === 'win32' ? [...WINDOWS, ...inHome] : [...UNIX, ...inHome, ...PLUGINS];
}

/** The environment with `folders` appended to PATH. */
export function withFolders(env: NodeJS.ProcessEnv, folders: readonly string[]): NodeJS.ProcessEnv {
  // On Windows the variable is usually spelled `Path`.
  const name = Object.keys(env).find((key) => key.toUpperCase() === 'PATH') ?? 'PATH';
  return { ...env, [name]: [env[name], ...folders].filter(Boolean).join(path.delimiter) };
}
