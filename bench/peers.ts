/**
 * Compares the cluster with established tools, all as plain processes on loopback: synchronous tasks with HAProxy,
 * durable tasks with BullMQ, and records with etcd. An error on either side fails the benchmark.
 */
import type { Figures, Options } from './measure.ts';
import { logMachine } from './measure.ts';
import { measureDurable } from './compute/durable.ts';
import { peerVersions } from './compute/peer-versions.ts';
import { Stage } from './compute/processes.ts';
import { measureSync } from './compute/sync.ts';
import { measureRecords } from './storage/records.ts';

export async function run(options: Options): Promise<Figures> {
  for (const version of peerVersions()) options.say(`peer: ${version}`);
  logMachine(options.say);
  const figures: Figures = {};
  // Each measurement has its own processes: idle ones still take memory and wake up.
  for (const measure of [measureSync, measureDurable, measureRecords]) {
    await using stage = await Stage.open();
    Object.assign(figures, await measure(stage, options));
  }
  return figures;
}
