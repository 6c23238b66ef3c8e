import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { frameAt } from '#core/compose/resilience/logs/frames.ts';
import { SourceFiles } from './source-files.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-sources-'));
afterAll(() => rmSync(folder, { recursive: true }));
for (const file of [
  'api/index.js',
  'api/a/util.go',
  'api/b/util.go',
  'api/src/main/java/shop/Orders.java',
  'jobs/run.py',
  'other.py',
]) {
  mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  writeFileSync(path.join(folder, file), '');
}
const roots = {
  context: path.join(folder, 'api'),
  mounts: [{ source: path.join(folder, 'jobs'), target: '/srv', isWritable: false }],
};
const originOf = (...files: string[]) =>
  new SourceFiles('shop-worker', () => Promise.resolve(roots)).originOf({
    frames: files.flatMap((file) => frameAt(file, 7) ?? []),
    caller: null,
  });

test.each([
  ['/srv/run.py', 'jobs/run.py'],
  ['run.py', 'jobs/run.py'],
  ['/usr/src/app/index.js', 'api/index.js'],
  ['/build/a/util.go', 'api/a/util.go'],
  ['shop/Orders.java', 'api/src/main/java/shop/Orders.java'],
])('finds %s on the host', async (logged, file) => {
  expect(await originOf('/app/node_modules/pg/index.js', 'unknown/Pool.java', logged)).toEqual({
    source: `${path.join(folder, file)}:7`,
  });
});

test.each(['util.go', '/app/dist/index.js', '/srv/index.js', '/srv/../other.py'])(
  'does not guess a file for %s',
  async (logged) => {
    expect(await originOf(logged)).toEqual({ source: `${logged}:7` });
  },
);

test('names the library if it has all frames, preferring the package that the service is named after', async () => {
  const [driver = '', own = '', queue = ''] = ['redis/client', 'shop/tasks', 'celery/trace'].map(
    (name) => `/usr/lib/python3.12/site-packages/${name}.py`,
  );
  expect(await originOf(driver, queue)).toEqual({ source: 'celery/trace.py:7', library: 'celery' });
  expect(await originOf(driver, own, queue)).toEqual({ source: 'shop/tasks.py:7', library: 'shop' });
});
