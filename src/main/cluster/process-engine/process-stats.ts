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

function linuxUsage(pid: number): ProcessUsage {
  const fields = linuxStat(pid);
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const anonymousKb = Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  return {
    // Fields 11 and 12 are utime and stime, in ticks.
    cpuMs: (Number(fields[11]) + Number(fields[12])) * MS_PER_TICK,
    memoryBytes: anonymousKb * 1024,
  };
}

async function posixUsage(pid: number): Promise<ProcessUsage | null> {
  const { stdout } = await run('ps', ['-o', 'rss=,time=', '-p', String(pid)]);
  const [rssKb, time] = stdout.trim().split(/\s+/);
  if (rssKb === undefined || time === undefined) return null;
  // `ps` prints the CPU time as [hours:]minutes:seconds.
  const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return { cpuMs: seconds * 1_000, memoryBytes: Number(rssKb) * 1024 };
}
