/**
 * Guards against PID reuse, so that an unrelated process is never killed. A process is identified by a fingerprint of
 * its start time (its `mark`) or, on Windows, by its control pipe.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { isWindows } from '#containers/shared/platform.ts';
import { OrreryError } from '#protocol/errors.ts';
import { isServed } from '../../shared/engine/control-pipe.ts';

const run = promisify(execFile);

export type Liveness = 'running' | 'paused' | 'gone';
export type Identity = { pid: number; mark: string | null; controlPipe?: string | undefined };

/**
 * Returns a fingerprint of the process's start time, which distinguishes it from later processes with the same pid.
 * Null on Windows.
 */
export async function markOf(pid: number): Promise<string | null> {
  if (process.platform === 'linux') return (await linuxProcess(pid))?.mark ?? null;
  if (isWindows()) return null;
  return (await posixProcess(pid))?.mark ?? null;
}

/** Returns the state of a process. The state is also `gone` if the pid now belongs to another process. */
export async function livenessOf({ pid, mark, controlPipe }: Identity): Promise<Liveness> {
  if (controlPipe !== undefined) return (await isServed(controlPipe)) ? 'running' : 'gone';
  if (mark === null) return 'gone';
  const info = process.platform === 'linux' ? await linuxProcess(pid) : await posixProcess(pid);
  if (!info || info.mark !== mark) return 'gone';
  // Process states: Z is a zombie, X is dead, and T is stopped by a signal.
  if (info.state.startsWith('Z') || info.state.startsWith('X')) return 'gone';
  return info.state.startsWith('T') ? 'paused' : 'running';
}

type ProcessInfo = { mark: string; state: string };

/**
 * Returns the fields of /proc/<pid>/stat that follow the process name. The name may contain spaces and parentheses. The
 * read is synchronous, because /proc needs no disk I/O and the asynchronous `readFile` would allocate 64 KiB per call.
 */
export function linuxStat(pid: number): string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

async function linuxProcess(pid: number): Promise<ProcessInfo | null> {
  try {
    const fields = linuxStat(pid);
    const [state, startTicks] = [fields[0], fields[19]];
    if (state === undefined || startTicks === undefined) return null;
    return { mark: `${await bootId()}:${startTicks}`, state };
  } catch (error) {
    if (isOneOf(error, ['ENOENT', 'ESRCH'])) return null;
    throw unreadable(error);
  }
}

/**
 * Wraps a failure to inspect a process, such as too many open files. Such a failure does not mean that the process is
 * gone.
 */
function unreadable(error: unknown): OrreryError {
  return new OrreryError('engine-failed', { reason: String(error) }, { cause: error });
}

const isOneOf = (error: unknown, codes: readonly unknown[]): boolean =>
  error instanceof Error && 'code' in error && codes.includes(error.code);

let knownBootId: string | null = null;

/**
 * Returns the kernel's boot id. Process start times are relative to boot, so they are unique only together with this
 * id.
 */
async function bootId(): Promise<string> {
  knownBootId ??= (await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '')).trim();
  return knownBootId;
}

async function posixProcess(pid: number): Promise<ProcessInfo | null> {
  try {
    // Run `ps` with a fixed time zone and locale, so that a later panel gets the same text for the start time.
    const env = { ...process.env, TZ: 'UTC0', LC_ALL: 'C' };
    const { stdout } = await run('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], { env });
    const match = /^\s*(\S+)\s+(.+?)\s*$/.exec(stdout);
    return match?.[1] !== undefined && match[2] !== undefined ? { state: match[1], mark: match[2] } : null;
  } catch (error) {
    // ps exits with 1 if there is no such process.
    if (isOneOf(error, [1])) return null;
    throw unreadable(error);
  }
}
