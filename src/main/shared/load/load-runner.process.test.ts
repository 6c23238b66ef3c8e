import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { completePlan, type LoadPlan } from '#core/shared/load/load-plan.ts';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import { isOver, type LoadPush, type LoadRun } from '#core/shared/load/load-run.ts';
import { Journal } from '../store/journal.ts';
import { openStore, type Store } from '../store/store.ts';
import { readRun, saveRun } from './stored-runs.ts';
import { LoadRunner } from './load-runner.ts';

/** Longer than any test: such a run ends only when the test ends it. */
const ENDLESS_MS = 3_600_000;
/** A host name whose label is too long for DNS, so no lookup or request can leave this machine. */
const NOWHERE = `${'nowhere'.repeat(10)}.invalid`;

let folder = '';
let store: Store;
let journal: Journal;
let runner: LoadRunner;
let url = '';
let server: http.Server;

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'orrery-load-runner-'));
  store = await openStore({ file: path.join(folder, 'journal.sqlite'), nowMs: Date.now() });
  journal = new Journal(store, () => Date.now());
});
beforeEach(async () => {
  server = http.createServer((_, response) => response.end('ok')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  runner = new LoadRunner({
    nowMs: () => Date.now(),
    journal,
    system: () => ({
      id: 'c1',
      endpoints: { master: url, headnode: url },
      readyWorkers: () => 2,
      hasPort: (port) => port === Number(new URL(url).port),
    }),
    store: { save: (run) => saveRun(store, run), read: (run) => readRun(store, run) },
  });
});
afterEach(async () => {
  await runner.close();
  server.closeAllConnections();
  server.close();
});
afterAll(async () => {
  await journal.close();
  await store.close();
  rmSync(folder, { recursive: true, force: true });
});

const plan = (more: Partial<LoadPlan> = {}): LoadPlan =>
  completePlan({
    seed: 'runner',
    warmupMs: 0,
    durationMs: 1_500,
    timeoutMs: 60_000,
    loop: { kind: 'open', rate: 100, shape: { kind: 'constant' } },
    target: { kind: 'http', method: 'GET', url, headers: {}, body: null },
    ...more,
  });
const start = (more: Partial<LoadPlan> = {}) =>
  runner.start({ plan: plan(more), name: null, allowRemote: null, by: 'user' });

/** Follows the run to its end; returns the follower's final state. */
async function follow(onPush: (push: LoadPush) => void = () => undefined): Promise<LoadRun> {
  const abort = new AbortController();
  const rows = new Map<number, LoadRun['seconds'][number]>();
  const marks: LoadRun['marks'] = [];
  for await (const push of runner.follow(abort.signal)) {
    for (const row of push.seconds) rows.set(row.second, row);
    marks.push(...push.marks);
    onPush(push);
    if (push.head !== null && isOver(push.head.state)) {
      abort.abort();
      return { ...push.head, seconds: [...rows.values()].sort((a, b) => a.second - b.second), marks };
    }
  }
  throw new Error('the run did not end');
}

describe('runner', () => {
  test.each(['put', 'get'] as const)('%s: touches only records of its own run, and deletes them', async (action) => {
    const users = ['/records/load/0', '/records/load/1'];
    const records = new Set(users);
    server.removeAllListeners('request').on('request', ({ method, url: path = '' }, response) => {
      const known = records.has(path);
      if (method === 'PUT') records.add(path);
      if (method === 'DELETE') records.delete(path);
      response.writeHead(method === 'DELETE' && known ? 204 : known || method === 'PUT' ? 200 : 404).end();
    });
    start({ target: { kind: 'record', action, keys: 40, valueBytes: 10 }, durationMs: 300 });
    expect(await follow()).toMatchObject({ cleanedUp: { deleted: 40, left: 0 }, summary: { ok: 30, errors: {} } });
    expect([...records]).toEqual(users);
  });

  test('reports how many records could not be deleted, or why writing them failed', async () => {
    // This server answers 200 to a DELETE, which does not confirm it.
    start({ target: { kind: 'record', action: 'put', keys: 40, valueBytes: 10 }, durationMs: 300 });
    expect((await follow()).cleanedUp).toEqual({ deleted: 0, left: 40 });
    server.removeAllListeners('request').on('request', (_, response) => response.writeHead(507).end());
    start({ target: { kind: 'record', action: 'get', keys: 3, valueBytes: 10 }, durationMs: 300 });
    expect(await follow()).toMatchObject({ state: 'failed', failure: expect.stringContaining('507') });
    start();
    expect(await follow()).not.toHaveProperty('cleanedUp');
  });

  test("sends a URL's credentials but never stores them", async () => {
    const received = new Set<string | undefined>();
    server.on('request', ({ headers }) => received.add(headers.authorization));
    const secret = url.replace('//', '//ann:s%40cret@');
    start({ target: { kind: 'http', method: 'GET', url: secret, headers: { Cookie: 's@cret' }, body: null } });
    const run = await follow();
    expect([...received]).toEqual([`Basic ${Buffer.from('ann:s@cret').toString('base64')}`]);
    expect(run.plan.target).toMatchObject({ url });
    const written = JSON.stringify([run, await store.request('loads', 'list'), await journal.page(null, 10)]);
    expect(written).not.toMatch(/s(@|%40)cret/);
  });

  test('streams the whole run to subscribers, and stores the same data', async () => {
    const run = start();
    const early = await follow();
    // A window that opens later gets the same from the store.
    await runner.close();
    const late = await gatherRun(run, (signal) => runner.follow(signal));
    expect(early).toEqual(late);
    expect(early).toMatchObject({ run, state: 'finished', cluster: 'c1', summary: { offered: 150, ok: 150 } });
    expect(early.seconds.map(({ second, ready }) => [second, ready]).slice(0, 2)).toEqual([
      [0, 2],
      [1, 2],
    ]);
    expect(await gatherRun(run, () => readRun(store, run))).toEqual(early);
    expect((await store.request('loads', 'list')).filter((kept) => kept.run === run)).toHaveLength(1);
    await store.request('loads', 'remove', run);
    const after = await runner.follow(new AbortController().signal).next();
    expect(after.value).toMatchObject({ head: null });
  });

  test('is saved as stopped, and does not pass, if Orrery quits', async () => {
    const run = start({ durationMs: ENDLESS_MS, thresholds: [{ metric: 'errors', limitShare: 0 }] });
    for await (const { seconds } of runner.follow(new AbortController().signal))
      if (seconds.some(({ ok }) => ok > 0)) break;
    await runner.close();
    expect(await gatherRun(run, () => readRun(store, run))).toMatchObject({
      state: 'stopped',
      failure: null,
      summary: { judgements: [{ verdict: 'inconclusive' }], coverage: { endedEarly: 'stopped' } },
    });
  });

  test('records its start and end in the journal, and marks the events in between', async () => {
    start({ durationMs: ENDLESS_MS });
    let killed = false;
    const run = await follow(({ head }) => {
      if (killed || head?.state !== 'running') return;
      killed = true;
      journal.record({ type: 'node-kill-asked', node: 'worker-1', by: 'user' });
      journal.record({ type: 'request-sent', request: { kind: 'calculate' } as never });
      runner.stop();
    });
    journal.record({ type: 'node-kill-asked', node: 'worker-2', by: 'user' });
    expect(run.marks.map(({ body }) => body)).toEqual([{ type: 'node-kill-asked', node: 'worker-1', by: 'user' }]);
    const types = (await journal.page(null, 10)).map(({ body }) => body.type);
    expect(types).toContain('load-started');
    expect(types).toContain('load-finished');
  });

  test('runs one test at a time', async () => {
    start({ durationMs: ENDLESS_MS });
    expect(() => start()).toThrow(expect.objectContaining({ code: 'load-running' }));
    runner.stop();
    expect((await follow()).state).toBe('stopped');
    expect(() => runner.stop()).toThrow(expect.objectContaining({ code: 'no-load' }));
    start({ durationMs: 200 });
    expect((await follow()).state).toBe('finished');
  });

  test('ends as inconclusive when its target stops, and counts no request in flight as failed', async () => {
    server.removeAllListeners('request').on('request', (_, response) => {
      if (!isStopping) response.end('ok');
    });
    let isStopping = false;
    start({ durationMs: ENDLESS_MS, thresholds: [{ metric: 'errors', limitShare: 0.99 }] });
    const run = await follow(({ seconds }) => {
      if (isStopping || !seconds.some(({ ok }) => ok > 0)) return;
      isStopping = true;
      journal.record({ type: 'cluster-stopping', keepVolumes: false });
    });
    expect(run).toMatchObject({ state: 'stopped', endedWithSystem: true, summary: { failed: 0, errors: {} } });
    expect(run.summary?.ok).toBeGreaterThan(0);
    expect(run.summary).toMatchObject({
      verdict: 'inconclusive',
      inconclusive: expect.arrayContaining(['target-closed']),
    });
  });

  test('does not pass if it is stopped while the users of a closed loop still wait', async () => {
    let count = 0;
    server.removeAllListeners('request').on('request', (_, response) => ++count < 100 && response.end('ok'));
    const loop = { kind: 'closed', users: 1, thinkMs: 0 } as const;
    const thresholds = [{ metric: 'errors' as const, limitShare: 0.5 }];
    start({ loop, durationMs: ENDLESS_MS, timeoutMs: 60_000, requestsMax: 100, thresholds });
    let isStopped = false;
    const run = await follow(({ head }) => {
      if (isStopped || head?.state !== 'draining') return;
      isStopped = true;
      runner.stop();
    });
    expect(run.summary).toMatchObject({ ok: 99, verdict: 'inconclusive', inconclusive: ['stopped'] });
  });

  test('does not pass after a pause', async () => {
    start({ durationMs: ENDLESS_MS, requestsMax: 50, thresholds: [{ metric: 'errors', limitShare: 0.5 }] });
    runner.pause(true);
    runner.pause(false);
    expect(await follow()).toMatchObject({
      state: 'finished',
      summary: { ok: 50, verdict: 'inconclusive', inconclusive: ['paused'] },
    });
  });

  test('keeps testing an external server when the cluster stops', async () => {
    const other = http.createServer((_, response) => response.end('ok')).listen(0, '127.0.0.1');
    await once(other, 'listening');
    const port = (other.address() as AddressInfo).port;
    start({ target: { kind: 'http', method: 'GET', url: `http://127.0.0.1:${port}/`, headers: {}, body: null } });
    journal.record({ type: 'cluster-stopping', keepVolumes: false });
    const run = await follow();
    other.closeAllConnections();
    other.close();
    expect(run).toMatchObject({ state: 'finished', summary: { ok: 150 } });
    expect(run).not.toHaveProperty('endedWithSystem');
  });

  test('does not pass on redirects alone, unless they are the expected status', async () => {
    server.removeAllListeners('request').on('request', (_, response) => {
      response.writeHead(302, { Location: '/login?next=%2F' }).end();
    });
    const thresholds = [{ metric: 'errors' as const, limitShare: 0.2 }];
    start({ thresholds });
    expect((await follow()).summary).toMatchObject({
      verdict: 'invalid',
      redirects: { '302 → /login': 150 },
      // A busy machine may add further reasons.
      invalid: expect.arrayContaining([{ rule: 'redirected', value: 1, limit: 0.5 }]),
    });
    start({ thresholds, target: { kind: 'http', method: 'GET', url, headers: {}, body: null, good: [302] } });
    const { ok = 0, redirects, invalid = [] } = (await follow()).summary ?? {};
    expect([ok, redirects]).toEqual([150, {}]);
    expect(invalid.map(({ rule }) => rule)).not.toContain('redirected');
  });

  test('rejects a remote target unless its host is allowed', () => {
    const target: LoadPlan['target'] = {
      kind: 'http',
      method: 'GET',
      url: `http://${NOWHERE}/`,
      headers: {},
      body: null,
    };
    const refused = expect.objectContaining({ code: 'remote-target' });
    expect(() => start({ target })).toThrow(refused);
    expect(() =>
      runner.start({ plan: plan({ target }), name: null, allowRemote: `other.${NOWHERE}`, by: 'user' }),
    ).toThrow(refused);
  });

  test('refuses to rerun a stored plan whose secrets were redacted', async () => {
    const headers = { authorization: 'Bearer secret', accept: 'text/plain' };
    start({ target: { kind: 'http', method: 'GET', url: `${url}?token=secret`, headers, body: null } });
    const { plan: kept } = await follow();
    expect(() => start({ target: kept.target })).toThrow(/authorization, token/);
  });

  test('reports the failure when a host name does not resolve', async () => {
    const target: LoadPlan['target'] = {
      kind: 'http',
      method: 'GET',
      url: `http://${NOWHERE}/`,
      headers: {},
      body: null,
    };
    runner.start({ plan: plan({ target }), name: null, allowRemote: NOWHERE, by: 'user' });
    expect(await follow()).toMatchObject({
      state: 'failed',
      summary: null,
      failure: expect.stringContaining('nowhere'),
    });
  });
});

describe('stored runs', () => {
  test('accept a name and a note, but are otherwise immutable', async () => {
    const run = start({ durationMs: 300 });
    const kept = await follow();
    expect(await store.request('loads', 'annotate', { run, name: 'before the fix', note: 'two workers' })).toBe(true);
    const read = () => gatherRun(run, () => readRun(store, run));
    expect(await read()).toEqual({ ...kept, name: 'before the fix', note: 'two workers' });
    await expect(saveRun(store, kept)).rejects.toMatchObject({ code: 'journal-failed' });
    const saved = await gatherRun(run, () => readRun(store, run));
    expect(await store.request('loads', 'remove', run)).toBe(true);
    expect((await store.request('loads', 'list')).map((head) => head.run)).not.toContain(run);
    expect(await store.request('loads', 'restore', run)).toBe(true);
    await store.request('loads', 'purge');
    expect(await gatherRun(run, () => readRun(store, run))).toEqual(saved);
    await store.request('loads', 'remove', run);
    await store.request('loads', 'purge');
    expect(await store.request('loads', 'restore', run)).toBeNull();
    await expect(read()).rejects.toMatchObject({ code: 'not-found' });
    expect(await store.request('loads', 'annotate', { run, name: 'a', note: '' })).toBeNull();
  });
});
