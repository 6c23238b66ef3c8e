// Starts the tools of node_modules in the tests' environment. Each runs as a script of this Node, without a shell.
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { compiledFolder, root, toolEnvironment } from '../launcher/bootstrap.mjs';
import { PROGRESS_PREFIX } from './progress-reporter.mjs';
import { runCommand } from './run-command.mjs';
import { takeTemporaryFolder } from './temporary-folder.mjs';
import { STAGE_TIMEOUT_MS } from './timeouts.ts';

process.on('exit', takeTemporaryFolder());
const baseEnv = {
  ...toolEnvironment,
  NO_COLOR: '1',
  // Tests start our programs from source hundreds of times; the cache halves the cost of a start.
  NODE_COMPILE_CACHE: compiledFolder,
  TMPDIR: tmpdir(),
  TEMP: tmpdir(),
};
/** The package of a tool, where its name differs. */
const PACKAGES = { tsc: 'typescript', playwright: '@playwright/test' };

function scriptOf(tool) {
  const folder = path.join(root, 'node_modules', PACKAGES[tool] ?? tool);
  return path.join(folder, JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')).bin[tool]);
}

export const printLine = (label, line) => process.stdout.write(`${label.padEnd(12)} ${line}\n`);

/**
 * Runs `node` or a tool, and resolves to its exit code. By default prints its output, each line after `label`.
 * `wrapper`: a command that runs its arguments.
 */
export function execute(label, tool, args, { env = {}, wrapper = [], ...options } = {}) {
  const [program, ...words] = [...wrapper, process.execPath, ...(tool === 'node' ? [] : [scriptOf(tool)]), ...args];
  return runCommand(program, words, {
    onLine: (line) => printLine(label, line),
    cwd: root,
    env: { ...baseEnv, ...env },
    ...options,
  });
}

/** Runs the tool of a stage. Prints only progress, and the other output if the tool fails. */
export async function executeQuietly({ name: label, env, isBackground, wrapper }, tool, args) {
  const lines = [];
  const onLine = (line) => {
    const [output, progress] = line.split(PROGRESS_PREFIX);
    if (progress !== undefined && /^\d+ of \d+ /.test(progress)) {
      printLine(label, progress);
      if (output !== '') lines.push(output);
    } else lines.push(line);
  };
  const code = await execute(label, tool, args, { env, isBackground, wrapper, onLine, limitMs: STAGE_TIMEOUT_MS });
  if (code !== 0) for (const line of lines) printLine(label, line);
  return code;
}
