// Runs a command without a shell. Always resolves, even if the command or one of its child processes hangs.
import { spawn } from 'node:child_process';
import { getPriority, setPriority } from 'node:os';
import { createInterface } from 'node:readline';

/** From a request to end (SIGTERM) to SIGKILL, and from the command's exit to the end of its output. */
const GRACE_MS = 10_000;
/** A third of the usual share of a busy CPU. With less, a slow machine could run into the hang guards. */
const BACKGROUND_NICENESS = 5;

/**
 * Resolves to the exit code. A command that runs longer than `limitMs` is stopped, and one whose output stays open after
 * its exit has left a process behind: both resolve to 1. `onLine` receives each line of output, and these errors.
 */
export function runCommand(command, args, { onLine, limitMs, isBackground = false, graceMs = GRACE_MS, ...options }) {
  return new Promise((resolve) => {
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], ...options });
    if (isBackground && child.pid !== undefined) setPriority(child.pid, Math.max(getPriority(), BACKGROUND_NICENESS));
    for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine);
    let timer;
    let timedOut = false;
    if (limitMs !== undefined) {
      timer = setTimeout(() => {
        timedOut = true;
        onLine(`${command} has not ended within ${Math.round(limitMs / 1_000)} s and is stopped`);
        child.kill();
        timer = setTimeout(() => child.kill('SIGKILL'), graceMs);
      }, limitMs);
    }
    child.on('error', (error) => {
      clearTimeout(timer);
      onLine(`${command}: ${error.message}`);
      resolve(1);
    });
    child.on('exit', (code) => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        onLine(`${command} has ended, but a process that it started has not: its output is still open`);
        for (const output of [child.stdout, child.stderr]) output.destroy();
        resolve(1);
      }, graceMs);
      child.on('close', () => {
        clearTimeout(timer);
        resolve(timedOut ? 1 : (code ?? 1));
      });
    });
  });
}
