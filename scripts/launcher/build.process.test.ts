/** A build that cannot create its lock must fail instead of waiting. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

test('the build reports a full disk', { tags: ['namespaces'] }, () => {
  // Mount a file system with no free inodes on `out`.
  const script = 'mount -t tmpfs -o nr_inodes=1 none out && exec "$0" scripts/launcher/build.mjs';
  const inNamespace = ['--user', '--map-root-user', '--mount', 'sh', '-c', script, process.execPath];
  const { status, stderr } = spawnSync('unshare', inNamespace, { encoding: 'utf8' });
  expect(stderr).toContain('no space left on device');
  expect(status).toBe(1);
});
