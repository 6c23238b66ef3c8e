/** Background work on real stores. Each run has one defect, and is the control of the other's. */
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { checksOf } from '#core/compose/resilience/result/report.ts';
import { openWeakProject, RUN_LIMIT_MS } from './weak-project.testing.ts';

const options = { tags: ['slow', 'postgres', 'redis'], timeout: RUN_LIMIT_MS };

async function restartQueue(defect: string) {
  vi.stubEnv('DEFECT', defect);
  vi.stubEnv('COMPOSE_PROFILES', 'jobs');
  vi.stubEnv('NODE_MODULES', path.resolve(import.meta.dirname, '../../../../node_modules'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const checkout = await openWeakProject('checkout');
  onTestFinished(() => checkout.close(), RUN_LIMIT_MS);
  return checkout.report(['api -> queue'], ['restarted'], {
    requests: ['POST api:8000/parcels --json {"note":"{value}"}'],
    arrivalMs: 10_000,
    isTemporary: true,
  });
}

test('a Redis without persistence loses the jobs that wait, and a claimed row is sent once', options, async () => {
  expect(findingsOf(await restartQueue('forgets-labels'))).toMatchObject([
    {
      kind: 'lost-work',
      seen: [{ values: { places: 'db: labels' } }],
      fix: [{ text: 'resilience.remedy.lost-work.queue' }],
    },
  ]);
});

test('a job on each replica is a repeated write, and a Redis with persistence loses nothing', options, async () => {
  const report = await restartQueue('reminds-twice');
  expect(findingsOf(report)).toMatchObject([
    {
      kind: 'repeated-write',
      seen: [{ text: 'resilience.weak.unfaulted.replicas', values: { places: 'db: mails', names: 'reminder' } }],
    },
  ]);
  expect(checksOf(report).map(({ cell }) => cell.held)).toEqual([expect.arrayContaining(['lost-work'])]);
});
