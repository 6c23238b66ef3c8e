/** `restarted` on a queue whose worker keeps up. */
import { expect, test } from 'vitest';
import { checksOf, weaknessesOf } from '../result/report.ts';
import type { ProjectModel } from '../simulator/model.testing.ts';
import { needlessRepairs, simulate } from '../simulator/simulate.testing.ts';

/** The worker takes each job at once, so that the queue is nearly always empty. */
function project(forgets: boolean): ProjectModel {
  const insert = (to: string, command: string, table: string) => ({ to, command, timeoutMs: 1_000, stores: { table } });
  return {
    services: {
      api: {
        routes: {
          'POST /': [
            insert('db', 'INSERT runs', 'runs'),
            { ...insert('queue', 'RPUSH', 'jobs'), attempts: 50, backoffMs: 50 },
          ],
        },
      },
      worker: { consumer: { to: 'queue', queue: 'jobs', steps: [insert('db', 'INSERT results', 'results')] } },
      queue: { protocol: 'redis', forgets },
      db: { protocol: 'postgres' },
    },
    requests: [{ to: 'api', command: 'POST /', everyMs: 600 }],
    audit: { isMarked: true },
  };
}

const run = (forgets: boolean, seed: number) =>
  simulate(project(forgets), { seed, faults: ['restarted'], only: ['api -> queue', 'worker -> queue'] });

test.each([1, 2, 3])('a queue that is kept in memory loses its waiting jobs (seed %i)', (seed) => {
  const [first, ...others] = weaknessesOf(run(true, seed).report);
  expect([first?.kind, others.filter(({ kind }) => kind !== 'lost-work')]).toEqual(['lost-work', []]);
  expect(first?.said.values?.['count']).toBeGreaterThanOrEqual(5);
});

test.each([1, 2, 3])('a durable queue passes (seed %i)', (seed) => {
  const { report, events } = run(false, seed);
  expect([weaknessesOf(report), needlessRepairs(events)]).toEqual([[], []]);
  expect(checksOf(report).filter(({ cell }) => cell.state === 'unclear')).toEqual([]);
});
