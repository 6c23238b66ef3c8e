// Runs npm without a shell. Must work on old versions of Node: see bootstrap.mjs.
import { existsSync } from 'node:fs';
import path from 'node:path';

/**
 * The program and arguments that run npm with `args`. On Windows `npm` is a batch file, which Node only starts through a
 * shell, so this runs the script behind it.
 */
export function npmCommand(args, { env = process.env, platform = process.platform, execPath = process.execPath } = {}) {
  // pnpm and Yarn set these variables too. npm stays on the Node that it came with.
  if (env.npm_execpath?.endsWith('npm-cli.js'))
    return { program: env.npm_node_execpath ?? execPath, args: [env.npm_execpath, ...args] };
  if (platform !== 'win32') return { program: 'npm', args };
  const script = [path.dirname(execPath), ...(env.PATH ?? '').split(';')]
    .map((folder) => path.join(folder, 'node_modules', 'npm', 'bin', 'npm-cli.js'))
    .find((file) => path.isAbsolute(file) && existsSync(file));
  if (script === undefined) throw new Error('npm was not found next to Node or on the PATH');
  return { program: execPath, args: [script, ...args] };
}
