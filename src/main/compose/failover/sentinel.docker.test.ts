/** `orrery failover` on real Redis Sentinel clusters, checked with redis-cli. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { StoreProject } from './store-project.testing.ts';

describe('examples/redis-sentinel', { tags: ['redis', 'docker'] }, () => {
  const project = new StoreProject();
  beforeAll(() => project.start('redis-sentinel'));
  afterAll(() => project.remove());

  test('an isolated primary loses the writes of the client on its side, and the report names the setting', async () => {
    const { code, report } = await project.report('--faults', 'partition');
    expect(report).toMatchObject({ system: 'redis', manager: 'Sentinel', warnings: [] });
    expect(report.trials).toMatchObject([
      { verdict: 'lost-writes', advice: { setting: 'min-replicas-to-write', value: '0' } },
    ]);
    expect(code).toBe(1);
    const { leader, history } = report.trials[0] ?? {};
    expect(history?.writes).toContainEqual(
      expect.objectContaining({ client: 'client-1', node: leader, outcome: 'lost' }),
    );
    expect(await project.exec(report.leaderNow ?? '', 'redis-cli', 'ROLE')).toMatch(/^master/);
    expect(await project.exec(report.leaderNow ?? '', 'redis-cli', 'DBSIZE')).toBe('0');
    expect(await project.leftovers()).toBe('');
  });

  test('the same partition is safe if every write waits for a replica', async () => {
    const { code, report } = await project.report('--faults', 'partition', '--client-option', 'wait=1');
    expect(report.trials).toMatchObject([{ verdict: 'safe', lost: 0 }]);
    expect(code).toBe(0);
  });

  test('the cluster is not tested without a stopped replica', async () => {
    const isReplica = async (node: string) => (await project.exec(node, 'redis-cli', 'ROLE')).startsWith('slave');
    const replica = (await isReplica('redis-b')) ? 'redis-b' : 'redis-c';
    await docker('stop', `${project.name}-${replica}-1`);
    const { code, stderr } = await project.failover().ended;
    expect(stderr).toContain(`${replica} is stopped or paused`);
    expect(code).toBe(3);
  });
});

describe('a primary with a password, the user’s data and no persistence', { tags: ['redis', 'docker'] }, () => {
  const project = new StoreProject();
  const server = (...options: string[]) => ({
    entrypoint: [
      'redis-server',
      '--save',
      '',
      '--dir',
      '/tmp',
      '--requirepass',
      's3cret',
      '--masterauth',
      's3cret',
      ...options,
    ],
  });
  // The long timeout means that Sentinel does not fail over by itself within the test.
  const configuration =
    'sentinel monitor main %s 6379 1\\nsentinel auth-pass main s3cret\\nsentinel down-after-milliseconds main 600000\\n';
  const sentinel = `printf '${configuration}' $$(getent ahostsv4 a | head -n 1 | cut -d ' ' -f 1) >/tmp/s.conf; exec redis-server /tmp/s.conf --sentinel`;
  const redis = (service: string, ...words: string[]) =>
    project.exec(service, 'redis-cli', '--no-auth-warning', '-a', 's3cret', ...words);

  const storeOrder = () => expect.poll(() => redis('a', 'SET', 'order', '42')).toBe('OK');

  beforeAll(async () => {
    await project.start({
      a: server(),
      b: { ...server('--replicaof', 'a', '6379'), depends_on: ['a'] },
      sentinel: { entrypoint: ['sh', '-c', sentinel], depends_on: ['b'] },
    });
  });
  afterAll(() => project.remove());

  test('is not touched with a wrong password, or without consent', async () => {
    await storeOrder();
    const wrong = await project.failover('--yes', '--password', 'guess').ended;
    expect(wrong).toMatchObject({ code: 2, stderr: expect.stringContaining('store-login-failed') });
    const refused = await project.failover().ended;
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(/consent-required: .*\(1 key\)/) });
    expect(wrong.stderr + refused.stderr).not.toMatch(/guess|s3cret/);
    expect(await redis('a', 'KEYS', '*')).toBe('order');
  });

  test('fails without a fault if its primary could not rejoin, or would be restarted empty', async () => {
    await redis('a', 'CONFIG', 'SET', 'masterauth', '');
    await docker('update', '--restart', 'on-failure', `${project.name}-a-1`);
    const { code, report } = await project.report('--faults', 'pause').finally(async () => {
      await docker('update', '--restart', 'no', `${project.name}-a-1`);
      await redis('a', 'CONFIG', 'SET', 'masterauth', 's3cret');
    });
    expect(report).toMatchObject({
      trials: [{ verdict: 'misconfigured', history: null }],
      findings: [{ setting: 'masterauth', value: 'missing' }, { setting: 'appendonly' }],
    });
    expect(code).toBe(1);
  });

  test('does not wipe its replica when Orrery is killed during the kill trial', async () => {
    await storeOrder();
    const run = project.failover('--yes', '--faults', 'kill');
    await expect.poll(run.stderr).toContain('waiting for another member to replace a');
    run.child.kill('SIGKILL');
    await expect.poll(() => redis('a', 'ROLE').catch(String), PROGRAM_POLL).toMatch(/^slave[^]*connected/);
    expect([await redis('a', 'GET', 'order'), await redis('b', 'GET', 'order')]).toEqual(['42', '42']);
    await expect.poll(() => project.leftovers(), PROGRAM_POLL).toBe('');
  });
});
