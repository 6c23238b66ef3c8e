/** `orrery failover` on a real etcd cluster. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { StoreProject } from './store-project.testing.ts';

describe('examples/etcd', { tags: ['etcd', 'docker', 'cgroups'] }, () => {
  const project = new StoreProject();
  beforeAll(() => project.start('etcd'));
  afterAll(() => project.remove());

  test('Ctrl-C during a fault is inconclusive, and leaves nothing behind', async () => {
    const run = project.failover('--faults', 'pause,kill', '--json');
    await expect.poll(run.stderr).toContain('pause: waiting for another member');
    run.child.kill('SIGINT');
    const { code, stdout } = await run.ended;
    expect(JSON.parse(stdout)).toMatchObject({
      trials: [{}, { verdict: 'inconclusive', history: null }],
      warnings: [],
    });
    expect(code).toBe(3);
    expect(await project.leftovers()).toBe('');
  });

  test('every fault elects another leader and loses nothing', async () => {
    const file = path.join(project.root, 'report.html');
    const { code, report } = await project.report('--report', file);
    expect(report.trials).toMatchObject(
      ['kill', 'pause', 'partition'].map((fault) => ({ fault, verdict: 'safe', lost: 0 })),
    );
    for (const { leader, newLeader, unknown, failed } of report.trials) {
      expect(newLeader).not.toBe(leader);
      expect(unknown + failed).toBeGreaterThan(0);
    }
    expect(code).toBe(0);
    expect(readFileSync(file, 'utf8')).toContain('<svg');
    expect(await project.leftovers()).toBe('');
  });
});
