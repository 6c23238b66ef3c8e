// The first step of every command, in a clone and in an installed package: installs what is missing, then continues on
// Node 24. Plain JavaScript without dependencies, because npm may run on an older Node.
import { accessSync, constants, copyFileSync, existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { become } from './become.mjs';
import { addPackages, installDependencies, nodeBinary, PLATFORM_NODE, pinnedNodeVersion } from './install.mjs';
import { isOwnScript, restoreUserEnvironment, stopWithNpm } from './npm-script.mjs';

const NODE_NEEDED = 24;
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');
/** npm never packs the lockfile: without it this is an installed package, whose dependencies npm has installed. */
export const isClone = existsSync(path.join(root, 'package-lock.json'));

/**
 * Folder for downloads of an installed package: within itself, so that npm removes them with it, or in the
 * user's cache when another user, such as root, installed it.
 */
export const extrasFolder = isClone
  ? root
  : isWritable(root)
    ? path.join(root, 'extras')
    : path.join(homedir(), '.cache', 'orrery');

/** Node's compile cache, for the command line and for the programs that tests start. */
export const compiledFolder = path.join(root, 'node_modules', '.cache', 'orrery', 'compiled');

const bin = path.join(extrasFolder, 'node_modules', '.bin');
const node = nodeBinary(extrasFolder);
/** The environment of development tools: Orrery's own Node and the tools of node_modules come first. */
export const toolEnvironment = {
  ...process.env,
  PATH: [path.dirname(node), bin, process.env.PATH ?? ''].join(path.delimiter),
};

/**
 * Installs missing dependencies. Returns on Node 24 or later; on an older Node it reruns the script on Node 24 and exits
 * with its code. Either way the script gets the user's PATH, which the user's commands inherit.
 */
export async function underNode24() {
  if (isOwnScript(root)) {
    stopWithNpm();
    restoreUserEnvironment();
  }
  const isOld = Number(process.versions.node.split('.')[0]) < NODE_NEEDED;
  if (isOld && pinnedNodeVersion === undefined) fail('Install it from https://nodejs.org, then try again.');
  if (isClone) await installDependencies(root, { node: isOld });
  else if (isOld && !existsSync(node)) {
    process.stderr.write(`fetching Node ${pinnedNodeVersion}, 190 MB unpacked (once)\n`);
    await addPackages(extrasFolder, { [PLATFORM_NODE]: pinnedNodeVersion });
  }
  if (isClone && process.platform === 'win32') putExecOnPath();
  if (!isOld) return;
  if (!existsSync(node)) fail('npm could not fetch it. Try again, or install it from https://nodejs.org.');
  process.exit(await become(node, process.argv.slice(1)));
}

/**
 * cmd.exe parses the arguments of a batch file twice. npm escapes them twice only if it finds the file, and when it runs
 * in another folder it searches only the PATH.
 */
function putExecOnPath() {
  const copy = path.join(bin, 'exec.cmd');
  if (!existsSync(copy) && isWritable(bin)) copyFileSync(path.join(root, 'exec.cmd'), copy);
}

function fail(todo) {
  process.stderr.write(`orrery needs Node ${NODE_NEEDED}; this is ${process.versions.node}. ${todo}\n`);
  process.exit(1);
}

function isWritable(folder) {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
