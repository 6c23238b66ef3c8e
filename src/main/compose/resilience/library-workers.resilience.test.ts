/** Two servers whose calls both end in an error page after about 30 s: one by its timeout, the other because Gunicorn kills the worker. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { checksOf, weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { openWeakProject, RUN_LIMIT_MS } from './weak-project.testing.ts';

test(
  'a worker that is killed has no timeout',
  { tags: ['python-clients', 'postgres', 'redis'], timeout: RUN_LIMIT_MS },
  async () => {
    vi.stubEnv('COMPOSE_PROFILES', 'loans');
    onTestFinished(() => void vi.unstubAllEnvs());
    const library = await openWeakProject('library');
    onTestFinished(() => library.close(), RUN_LIMIT_MS);
    const report = await library.report(['loans → poems', 'returns → poems'], ['hung'], {
      requests: ['GET loans:8000/poem', 'GET returns:8000/poem'],
      isTemporary: true,
    });
    expect(weaknessesOf(report)).toMatchObject([
      { edge: { from: 'loans' }, said: { text: 'resilience.weak.no-timeout.worker' } },
    ]);
    const control = checksOf(report).find(({ edge }) => edge.from === 'returns');
    expect(control?.cell).toMatchObject({ state: 'broken', held: expect.arrayContaining(['no-timeout']) });
  },
);
