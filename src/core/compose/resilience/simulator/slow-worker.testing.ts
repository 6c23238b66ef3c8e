/** A form whose jobs a worker takes from a queue, at a limited rate. */
import type { ProjectModel, QueueConsumer, ServiceModel } from './model.testing.ts';
import type { SimulationOptions } from './simulate.testing.ts';

/** The simulated worker's own pause between two polls. */
const POLL_MS = 150;

type Changes = { jobsPerSecond?: number; consumer?: Partial<QueueConsumer>; queue?: ServiceModel; jobMs?: number };

/** It gets five writes a second. */
export function signups({ jobsPerSecond, consumer, queue, jobMs = 2 }: Changes = {}): ProjectModel {
  const stores = { table: 'members', isUnique: true };
  const insert = { to: 'db', command: 'INSERT members', timeoutMs: 20_000, takesMs: jobMs, stores };
  const enqueue = { to: 'queue', command: 'RPUSH', timeoutMs: 1_000, takesMs: 2, stores: { table: 'jobs' } };
  return {
    services: {
      api: { routes: { 'POST /': [enqueue] } },
      worker: {
        consumer: { to: 'queue', queue: 'jobs', steps: [insert], ...(jobsPerSecond && { batch: 1 }), ...consumer },
      },
      queue: { protocol: 'redis', ...(jobsPerSecond && { workMs: 1_000 / jobsPerSecond - POLL_MS }), ...queue },
      db: { protocol: 'postgres' },
    },
    requests: [{ to: 'api', command: 'POST /', everyMs: 200 }],
    audit: { isMarked: true },
  };
}

/**
 * The queue pushes its jobs. Under a backlog, the worker takes `size` of them and then none for `pauseMs`, as Celery's
 * thread pool does with late acknowledgements.
 */
export function inBursts(size: number, pauseMs: number): NonNullable<SimulationOptions['intercept']> {
  let nextMs = 0;
  return (inputs, world) => {
    const { stores, tap, processes, clock } = world;
    const [{ consumer }, isTaking] = [world.modelOf('worker'), clock.nowMs >= nextMs];
    if (consumer === undefined || !processes.get('worker')?.isListening) return inputs;
    consumer.batch = isTaking ? size : 0;
    if (isTaking) tap.pushed({ from: 'worker', to: 'queue' });
    if (isTaking && stores.rowsOf('queue', 'jobs').length > size / 2) nextMs = clock.nowMs + pauseMs;
    return inputs;
  };
}
