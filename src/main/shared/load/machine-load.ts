/** Measures how busy this machine's cores are. */
import { cpus } from 'node:os';
import type { MachineLoad } from '#core/shared/load/load-run.ts';

function cpuTimesMs(): { idle: number; all: number } {
  const times = cpus().map((core) => core.times);
  const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((core) => Object.values(core))) };
}

/** Returns a function that gives the load since this call, or null if no time has been counted. */
export function startMachineLoad(): () => MachineLoad | null {
  const start = cpuTimesMs();
  return () => {
    const { idle, all } = cpuTimesMs();
    return all > start.all ? { cores: cpus().length, busyRatio: 1 - (idle - start.idle) / (all - start.all) } : null;
  };
}
