/**
 * @module-tag postgres
 * @module-tag redis
 */
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { STORE_CASES, type Subject } from '#core/compose/sandbox/stores-contract.testing.ts';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { createPanel } from '../../../app/panel/panel.ts';
import { localClient } from '../../../shared/command-line/panel-client.ts';
import { POSTGRES_WITH_STANDBY, StoreProject } from '../../failover/store-project.testing.ts';
import { ProjectSession } from '../../project/project-session.ts';
import { awaitReady } from '../../resilience/await-ready.ts';
import { summaryOf } from '../../store-client/tracker.testing.ts';
import { docker } from '../../tap/tapped-project.testing.ts';
import { trackStores } from './tracked-stores.ts';

const redis = (...flags: string[]) => ({
  entrypoint: ['redis-server', '--save', '', '--protected-mode', 'no', ...flags],
});

async function sessionOf(project: StoreProject): Promise<ProjectSession> {
  const opening = vi.spyOn(ProjectSession.prototype, 'open');
  onTestFinished(() => opening.mockRestore());
  const panel = await createPanel({ home: path.join(project.root, 'home'), host: 'web' });
  onTestFinished(() => panel.close());
  const client = localClient(panel.handlers);
  onTestFinished(() => client.close());
  await client.call('projects.open', { name: project.name });
  await awaitReady(client, new AbortController().signal);
  return opening.mock.contexts[0] as ProjectSession;
}

test('the stores of a project are restored with their replicas, also after a restart, but only on a copy', async () => {
  const project = new StoreProject();
  onTestFinished(() => project.remove());
  await project.start({ ...POSTGRES_WITH_STANDBY, cache: redis(), locked: redis('--user', 'default', 'off') });
  const sql = (service: string, text: string) =>
    project.exec(service, 'psql', 'postgres://shop:s3cret@127.0.0.1:5544/postgres', '-Atc', text);
  await expect.poll(() => sql('primary', 'SELECT state FROM pg_stat_replication'), PROGRAM_POLL).toBe('streaming');
  await sql('primary', 'CREATE TABLE orders (id serial PRIMARY KEY)');
  await project.exec('cache', 'redis-cli', 'SET', 'votes', '1');

  const session = await sessionOf(project);
  await expect(trackStores(session, {})).rejects.toThrow('is not a disposable copy');

  Object.assign(session.project, { copy: project.name });
  const tracked = await trackStores(session, {});
  onTestFinished(() => tracked.close());
  expect(tracked.untracked).toEqual([{ service: 'locked', cause: expect.stringContaining('ORRERY_STORE_PASSWORD') }]);
  expect(tracked.stores.toSorted((a, b) => a.name.localeCompare(b.name))).toEqual([
    { name: 'cache', system: 'redis', nodes: [expect.stringContaining('cache')] },
    {
      name: 'primary',
      system: 'postgres',
      nodes: [expect.stringContaining('primary'), expect.stringContaining('standby')],
    },
  ]);

  const state = await tracked.save();
  await sql('primary', 'INSERT INTO orders DEFAULT VALUES');
  await project.exec('cache', 'redis-cli', 'INCR', 'votes');
  expect(summaryOf(await tracked.changes())).toEqual(['orders: ∅ → 1', 'votes: votes,1,false → votes,2,false']);

  await docker('stop', `${project.name}-cache-1`);
  await expect(tracked.restore(state)).rejects.toThrow('cache: ');
  expect(await sql('standby', 'SELECT count(*) FROM orders')).toBe('0');
  await docker('start', `${project.name}-cache-1`);
  await expect.poll(() => tracked.restore(state).then(() => 'restored')).toBe('restored');
  expect(await project.exec('cache', 'redis-cli', 'GET', 'votes')).toBe('1');
  expect(await tracked.changes()).toEqual([]);
});

test('PostgreSQL and Redis behave as the simulator’s stores do', async () => {
  const project = new StoreProject();
  onTestFinished(() => project.remove());
  await project.start({ db: POSTGRES_WITH_STANDBY.primary, redis: redis() });
  const sql = (text: string) =>
    project.exec('db', 'psql', 'postgres://shop:s3cret@127.0.0.1:5544/postgres', '-Atc', text);
  await expect
    .poll(() => sql('CREATE TABLE orders (id serial PRIMARY KEY, cents int)'), PROGRAM_POLL)
    .toBe('CREATE TABLE');
  const session = await sessionOf(project);
  Object.assign(session.project, { copy: project.name });
  const stores = await trackStores(session, {});
  onTestFinished(() => stores.close());
  const subject: Subject = {
    stores,
    insertOrder: (cents) => sql(`INSERT INTO orders (cents) VALUES (${cents})`),
    updateOrder: (id, cents) =>
      sql(`${cents === null ? 'DELETE FROM orders' : `UPDATE orders SET cents = ${cents}`} WHERE id = ${id}`),
    set: (key, value, ttlMs) =>
      project.exec('redis', 'redis-cli', 'SET', key, value, ...(ttlMs ? ['PX', String(ttlMs)] : [])),
    push: (key, item) => project.exec('redis', 'redis-cli', 'RPUSH', key, item),
  };
  const empty = await stores.save();
  for (const [name, check] of Object.entries(STORE_CASES)) {
    await stores.restore(empty);
    await expect.soft(check(subject), name).resolves.toBeUndefined();
  }
});
