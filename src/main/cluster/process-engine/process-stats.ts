/** CPU and memory of one process, as the system reports them. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import type { ProcessUsage } from '#containers/shared/platform.ts';
import { requestUsage } from '../../shared/engine/control-pipe.ts';
import { linuxStat, type Identity } from './process-identity.ts';

const run = promisify(execFile);
/** /proc reports CPU time in USER_HZ (100 per second), regardless of the kernel's tick rate. */
const MS_PER_TICK = 10;

/** Cumulative CPU time and resident memory; null if the process has exited or cannot be read. */
export async function usageOf({ pid, controlPipe }: Identity, signal: AbortSignal): Promise<ProcessUsage | null> {
  try {
    // A process with a control pipe (on Windows) reports its own usage.
    if (controlPipe !== undefined) return await requestUsage(controlPipe, signal);
    return process.platform === 'linux' ? linuxUsage(pid) : await posixUsage(pid);
  } catch {
    return null;
  }
}

/** Includes the children, which hold a worker's function. */
function linuxUsage(pid: number): ProcessUsage {
  const fields = linuxStat(pid);
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const anonymousKb = Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  // Fields 11 to 14 are the user and system time of the process and of its ended children, in ticks.
  const cpuMs = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * MS_PER_TICK, 0);
  const usage = { cpuMs, memoryBytes: anonymousKb * 1024 };
  try {
    for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []) {
      const part = linuxUsage(Number(child));
      usage.cpuMs += part.cpuMs;
      usage.memoryBytes += part.memoryBytes;
    }
  } catch {
    // A child has just exited, or the kernel does not list children.
  }
  return usage;
}

async function posixUsage(pid: number): Promise<ProcessUsage | null> {
  const { stdout } = await run('ps', ['-o', 'rss=,time=', '-p', String(pid)]);
  const [rssKb, time] = stdout.trim().split(/\s+/);
  if (rssKb === undefined || time === undefined) return null;
  // `ps` prints the CPU time as [hours:]minutes:seconds.
  const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return { cpuMs: seconds * 1_000, memoryBytes: Number(rssKb) * 1024 };
}
