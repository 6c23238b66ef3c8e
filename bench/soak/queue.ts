/**
 * Soak test of the task queue on real processes: enqueues at a steady rate while the master is killed (SIGKILL) at
 * random and restarted. Every acknowledged task must survive and finish, and every batch must finish exactly once, with
 * a stable event number.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { createRandom } from '#algorithms/seeded-random.ts';
import { ComputeProcesses } from '#containers/cluster/master/compute-processes.testing.ts';
import { Checker, Producer } from './queue-clients.ts';

/** Range of the master's uptime between a start and the next kill. */
const LIFE_MS = { least: 100, most: 1_300 };

type Options = { kills: number; perSecond: number; seed: number; say(line: string): void };

/** Rejects on the first invariant violation. */
export async function soakQueue({ kills, perSecond, seed, say }: Options) {
  const random = createRandom(`queue ${seed}`).next;
  const cluster = await ComputeProcesses.open();
  const producer = new Producer(cluster, perSecond);
  try {
    let master = await cluster.startMaster();
    await Promise.all([cluster.startWorker('worker-1', 64), cluster.startWorker('worker-2', 64)]);
    producer.start();
    const checker = new Checker(cluster);
    let upMs = 0;
    for (let kill = 1; kill <= kills; kill++) {
      const sinceMs = performance.now();
      const checked = checker.check(producer.take());
      await pause(LIFE_MS.least + random() * (LIFE_MS.most - LIFE_MS.least));
      // The last check may take its time; it repeats requests that the master's death interrupted.
      await Promise.race([checked, producer.failed]);
      upMs += performance.now() - sinceMs;
      master.child.kill('SIGKILL');
      await master.ended;
      master = await cluster.startMaster();
      if (kill % 10 === 0) say(`${kill} kills: ${checker.tasks} tasks, ${checker.batches} batches checked`);
    }
    await producer.finish();
    await checker.check(producer.take());
    await checker.finish();
    // `unknown` counts the enqueues whose response was lost in a kill. Each was retried with its idempotency key.
    const { enqueues, unknown } = producer;
    const { tasks, batches } = checker;
    return { kills, enqueues, tasks, batches, unknown, enqueuesPerSecond: Math.round(enqueues / (upMs / 1_000)) };
  } finally {
    producer.stop();
    await cluster.close();
  }
}
