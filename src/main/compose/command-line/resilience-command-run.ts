/** Runs the command of `--learn-from`. */
import { spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';

const [KEPT_CHARACTERS, KEPT_LINES] = [4_000, 20];
/** A process that the command leaves behind may keep its output open. */
const OUTPUT_WITHIN_MS = 1_000;

/** `failure` is null after exit code 0. `output` is the end of stdout and stderr. */
export type CommandEnd = { failure: string | null; output: string };

/** Runs `command` in the user's shell, folder and environment. Aborting `signal` ends it and its children. Never rejects. */
export function runCommand(command: string, signal: AbortSignal, env = process.env): Promise<CommandEnd> {
  const { promise, resolve } = Promise.withResolvers<CommandEnd>();
  const hasGroups = process.platform !== 'win32';
  const child = spawn(command, { env, shell: true, detached: hasGroups, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-KEPT_CHARACTERS)));
  const stop = (): void => {
    if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    if (hasGroups) process.kill(-child.pid);
    else spawn('taskkill', ['/pid', String(child.pid), '/t', '/f'], { stdio: 'ignore' }).on('error', () => undefined);
    end('was stopped');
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
