/** Runs the command of `--learn-from`. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import type { ScriptSettings } from '#contract/copy-schema.ts';
import { endCommand } from '../sandbox/copy/gateway/command-processes.ts';
import { scriptEnvironment } from '../sandbox/copy/gateway/script-environment.ts';

const [KEPT_CHARACTERS, KEPT_LINES] = [4_000, 20];
/** A process that the command leaves behind may keep its output open. */
const OUTPUT_WITHIN_MS = 1_000;

/** `failure` is null after exit code 0. `output` is the end of stdout and stderr. */
export type CommandEnd = { failure: string | null; output: string };

/**
 * Runs `command` in the user's shell, folder and environment. Aborting `signal` ends it and its children; for a copy's
 * `script`, the gateway does that before it gives the ports back. Never rejects.
 */
export function runCommand(command: string, signal: AbortSignal, script?: ScriptSettings): Promise<CommandEnd> {
  const { promise, resolve } = Promise.withResolvers<CommandEnd>();
  const env = script ? scriptEnvironment(script, process.env) : process.env;
  const detached = process.platform !== 'win32';
  const child = spawn(command, { env, shell: true, detached, stdio: ['ignore', 'pipe', 'pipe'] });
  const { pid = null } = child;
  if (script && pid !== null) writeFileSync(script.pidFile, String(pid));
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-KEPT_CHARACTERS)));
  const stop = (): void => {
    child.removeAllListeners('exit');
    const stopped = (): void => end('was stopped');
    if (script) stopped();
    else endCommand({ pid, copy: null }).then(stopped, stopped);
  };
  const end = (failure: string | null): void => {
    signal.removeEventListener('abort', stop);
    resolve({ failure, output: stripVTControlCharacters(output).trimEnd().split('\n').slice(-KEPT_LINES).join('\n') });
  };
  child.once('error', ({ message }) => end(`could not start (${message})`));
  child.once('exit', (code, killedBy) => {
    const finish = (): void => end(code === 0 ? null : `ended with ${code === null ? killedBy : `exit code ${code}`}`);
    setTimeout(finish, OUTPUT_WITHIN_MS).unref();
    child.once('close', finish);
  });
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  return promise;
}
