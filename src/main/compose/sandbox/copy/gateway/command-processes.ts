/** Finds and ends the processes of a smoke test. None may be left when the original gets its ports back. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { pause } from '../../../../shared/engine/concurrency.ts';

/** Holds the copy's name in the environment of a command that works on it. A daemon leaves its group, but keeps this. */
export const COPY_VARIABLE = 'ORRERY_COPY';

/** A command by the id of its first process, which leads a session of its own, and by the copy that it works on. */
export type Command = { pid: number | null; copy: string | null };

/** How long a teardown may take after SIGTERM. */
const GRACE_MS = 10_000;
const POLL_MS = 50;

/** Only Linux shows the sessions, variables and sockets of other processes. */
export const canInspectProcesses = process.platform === 'linux';

export const processIds = (): number[] => readdirSync('/proc').map(Number).filter(Boolean);

/** Empty if the process has ended, or is another user's. */
export function readProcess(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1');
  } catch {
    return '';
  }
}

/** The command's live processes among `candidates`: those in its session or with its variable, and their descendants. */
export function processesOf({ pid: leader, copy }: Command, candidates = processIds()): number[] {
  const processes = candidates.flatMap((pid) => {
    // The program's name comes first, in parentheses, and may contain anything.
    const [state, parent, , session] = readProcess(pid, 'stat')
      .replace(/^[^]*\) /, '')
      .split(' ');
    return !state || state === 'Z' || pid === process.pid
      ? []
      : { pid, parent: Number(parent), session: Number(session) };
  });
  const isMarked = (pid: number): boolean =>
    copy !== null && readProcess(pid, 'environ').split('\0').includes(`${COPY_VARIABLE}=${copy}`);
  const started = new Set(processes.flatMap(({ pid, session }) => (session === leader || isMarked(pid) ? pid : [])));
  for (const member of started) for (const { pid, parent } of processes) if (parent === member) started.add(pid);
  return [...started];
}

/** Returns whether the process, or the group of a negative id, exists. */
function signal(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
}

/** Sends SIGTERM, and SIGKILL after a grace period. Resolves when all have ended, or cannot be signalled. */
export async function endCommand(command: Command): Promise<void> {
  const { pid } = command;
  if (process.platform === 'win32') {
    if (pid !== null) await promisify(execFile)('taskkill', ['/pid', String(pid), '/t', '/f']).catch(() => undefined);
    return;
  }
  const send = (name: NodeJS.Signals | 0): boolean =>
    (canInspectProcesses ? processesOf(command) : pid === null ? [] : [-pid]).filter((processId) =>
      signal(processId, name),
    ).length > 0;
  const grace = AbortSignal.timeout(GRACE_MS);
  for (let isLeft = send('SIGTERM'); isLeft; isLeft = send(grace.aborted ? 'SIGKILL' : 0)) await pause(POLL_MS);
}
