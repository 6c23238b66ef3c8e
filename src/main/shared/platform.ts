/**
 * Platform-specific ways to run other programs. For platform-specific file handling, see containers/shared/platform.ts.
 */
import { execFile, spawn, type ChildProcess, type ChildProcessByStdio, type SpawnOptions } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { isWindows } from '#containers/shared/platform.ts';

/** Generates a pipe name for controlling a node process on Windows. Null on other systems, which use signals. */
export const newControlPipe = (): string | null => (isWindows() ? `\\\\.\\pipe\\orrery-${randomUUID()}` : null);

/** The program that opens a file with the user's default application. */
export const fileOpener = (): string =>
  isWindows() ? 'explorer' : process.platform === 'darwin' ? 'open' : 'xdg-open';

/**
 * Starts a program with piped output, in such a way that `interruptTree` can end it with its children. A name without a
 * path is looked up in PATH only.
 */
export function spawnTree(
  program: string,
  args: readonly string[],
  options: Pick<SpawnOptions, 'cwd' | 'env' | 'shell'>,
): ChildProcessByStdio<null, Readable, Readable> {
  // Keep Windows from searching the working directory first, where it could find a docker.exe that came with a project.
  if (isWindows()) process.env['NoDefaultCurrentDirectoryInExePath'] = '1';
  // `detached` gives the program its own process group. Skip it on Windows, which has no process groups and would open
  // console windows for the program's children.
  return spawn(program, args, {
    ...options,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: !isWindows(),
    windowsHide: true,
  });
}

/**
 * Ends a program and its children. Sends SIGINT, as Ctrl-C does. Windows cannot send SIGINT, so there the processes are
 * killed.
 */
export function interruptTree(child: ChildProcess): void {
  const { pid } = child;
  if (pid === undefined) return;
  if (isWindows()) {
    // Do nothing if the child has exited. Windows reuses process ids quickly, so the id may already belong to another
    // process.
    if (child.exitCode !== null || child.signalCode !== null) return;
    const taskkill = path.join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
    execFile(taskkill, ['/pid', String(pid), '/t', '/f'], { windowsHide: true }, (error) => {
      if (error !== null) child.kill();
    });
    return;
  }
  try {
    process.kill(-pid, 'SIGINT');
  } catch {
    // The process group has already exited.
  }
}
