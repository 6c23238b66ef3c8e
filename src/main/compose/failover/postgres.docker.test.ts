/** `orrery failover` on a real PostgreSQL primary with a standby, which nothing promotes. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { POSTGRES_WITH_TLS, StoreProject } from './store-project.testing.ts';

describe('PostgreSQL that requires TLS, without a failover manager', { tags: ['postgres', 'docker'] }, () => {
  const project = new StoreProject();
  beforeAll(() => project.start(POSTGRES_WITH_TLS));
  afterAll(() => project.remove());

  test('has no failover, and its primary is restarted', async () => {
    const { code, report } = await project.report('--faults', 'kill');
    expect(report).toMatchObject({ system: 'postgres', manager: null, leaderNow: 'primary', warnings: [] });
    expect(report.trials).toMatchObject([{ verdict: 'no-failover', lost: 0, advice: { setting: 'failover manager' } }]);
    expect(JSON.stringify(report)).not.toContain('s3cret');
    expect(code).toBe(1);
    expect(await project.leftovers()).toBe('');
  });
});
