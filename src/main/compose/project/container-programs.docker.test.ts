import { expect, onTestFinished, test } from 'vitest';
import { StoreProject } from '../failover/store-project.testing.ts';
import { describePrograms } from './container-programs.ts';

test('lists the libraries of a process whose entrypoint gave up root', { tags: ['docker'] }, async () => {
  const project = new StoreProject();
  onTestFinished(() => project.remove());
  const script =
    'mkdir -p /tmp/node_modules/pg; cd /tmp; exec setpriv --reuid 4321 --regid 4321 --clear-groups sleep infinity';
  await project.start({ app: { user: '0', volumes: ['/usr/bin:/bin:ro'], entrypoint: ['sh', '-c', script] } });
  await expect.poll(() => project.exec('app', 'cat', '/proc/1/comm')).toBe('sleep');
  const reader = {
    commandLines: async () => [],
    readOutput: (node: string, _: string, command: string[]) => project.exec(node, ...command),
  };
  expect((await describePrograms(reader, 'app', '')).libraries).toContain('node_modules/pg');
});
