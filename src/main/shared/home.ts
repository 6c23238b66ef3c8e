/** The panel's data folder: ORRERY_HOME, or the platform's folder for application data. */
import { accessSync, constants, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { OrreryError, messageOf } from '#protocol/errors.ts';

export type Home = {
  folder: string;
  journal: string;
  /** Path of the lock file that limits the folder to one panel at a time; see panel-lock.ts. */
  lock: string;
  clusters: string;
};

/** Returns the data folder: ORRERY_HOME if set, otherwise the platform's default. */
export function homeFolder(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string {
  const configured = env['ORRERY_HOME'];
  if (configured !== undefined && configured !== '') return path.resolve(configured);
  const user = homedir();
  if (platform === 'win32') return path.join(env['LOCALAPPDATA'] ?? path.join(user, 'AppData', 'Local'), 'orrery');
  if (platform === 'darwin') return path.join(user, 'Library', 'Application Support', 'orrery');
  return path.join(env['XDG_DATA_HOME'] ?? path.join(user, '.local', 'share'), 'orrery');
}

/** The data folder for `orrery test`. It is separate, so that tests do not disturb a running panel. */
const testHomeIn = (folder: string): string => path.join(folder, 'scenarios');

/** Maximum number of concurrent `orrery test` runs. */
const TEST_HOMES = 20;

/** The data folders for `orrery test`, in order of preference. */
export const testHomesIn = (folder: string): string[] =>
  Array.from({ length: TEST_HOMES }, (_, index) => `${testHomeIn(folder)}${index === 0 ? '' : `-${index + 1}`}`);

export const homeIn = (folder: string): Home => ({
  folder,
  journal: path.join(folder, 'journal.sqlite'),
  lock: path.join(folder, 'panel.lock'),
  clusters: path.join(folder, 'clusters'),
});

/** Creates the folder, accessible only to this user. Throws `home-unwritable`. */
export function openHome(folder: string): Home {
  const home = homeIn(folder);
  try {
    mkdirSync(home.clusters, { recursive: true, mode: 0o700 });
  } catch (cause) {
    throw new OrreryError('home-unwritable', { reason: whyUnwritable(folder) ?? messageOf(cause) }, { cause });
  }
  return home;
}

/**
 * Returns the reason why a folder is unwritable, or null. The error from mkdir is not enough: on a read-only file
 * system, it misleadingly reports ENOENT.
 */
function whyUnwritable(folder: string): string | null {
  try {
    accessSync(folder, constants.W_OK);
    return null;
  } catch (error) {
    const isAbsent = (error as NodeJS.ErrnoException).code === 'ENOENT' && path.dirname(folder) !== folder;
    return isAbsent ? whyUnwritable(path.dirname(folder)) : messageOf(error);
  }
}
