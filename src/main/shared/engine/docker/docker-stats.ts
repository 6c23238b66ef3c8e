/** Reads one frame of the engine's stats stream. Pure. */
import type { NodeStats } from '../engine.ts';
import { parseJsonLine } from '#containers/shared/line-splitter.ts';

type CpuStats = { cpu_usage?: { total_usage?: number }; system_cpu_usage?: number; online_cpus?: number };
type StatsFrame = {
  read?: string;
  cpu_stats?: CpuStats;
  precpu_stats?: CpuStats;
  memory_stats?: { usage?: number; stats?: Record<string, number> };
};

/**
 * Parses a stats frame into the CPU usage since the previous frame, and the memory usage if the kernel accounts for it.
 * Returns null for an exited container.
 */
export function parseStats(line: string): NodeStats | null {
  const frame: StatsFrame | null = parseJsonLine(line);
  const usage = frame?.memory_stats?.usage;
  if (!frame || (usage === undefined && !frame.cpu_stats?.cpu_usage?.total_usage)) return null;
  const { cpu_stats: now, precpu_stats: before } = frame;
  const busy = (now?.cpu_usage?.total_usage ?? 0) - (before?.cpu_usage?.total_usage ?? 0);
  // CPU time elapsed on all of the machine's CPUs since the previous frame. The first frame has no previous value.
  const elapsed = (now?.system_cpu_usage ?? 0) - (before?.system_cpu_usage ?? 0);
  const hasBaseline = before?.system_cpu_usage !== undefined && elapsed > 0;
  const cache = frame.memory_stats?.stats?.['total_inactive_file'] ?? frame.memory_stats?.stats?.['inactive_file'] ?? 0;
  return {
    atMs: Date.parse(frame.read ?? ''),
    cpuShare: hasBaseline ? (busy / elapsed) * (now?.online_cpus ?? 1) : 0,
    memoryBytes: usage === undefined ? null : usage - cache,
  };
}
