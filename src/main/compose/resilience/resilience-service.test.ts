import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { cellOf, reportOf } from '#core/compose/resilience/result/example-report.testing.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { ResilienceService } from './resilience-service.ts';
import type { ResilienceOptions } from './run-resilience.ts';

const SHOP = { ...EMPTY_SNAPSHOT, project: { name: 'shop', folder: null, before: 'running' as const } };
const REPORT: ResilienceReport = {
  version: 1,
  project: 'shop',
  startedAtMs: 0,
  tookMs: 0,
  faults: [],
  rows: [],
  services: [],
  notes: [],
};
let folder = '';
beforeEach(() => {
  const created = (folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-resilience-')));
  return () => rmSync(created, { recursive: true, force: true, maxRetries: 3 });
});
const START = { faults: ['hung' as const], only: ['web → store'], requests: ['GET web:8000/'] };

/** A service whose run ends when the test resolves it, or rejects when its signal aborts. */
function keeperOf(snapshot: object = SHOP, settings: Record<string, unknown> = {}) {
  const { promise, resolve, reject } = Promise.withResolvers<ResilienceReport>();
  const runs: ResilienceOptions[] = [];
  const call = async (method: string, change: { name: string; value: unknown }) => {
    if (method === 'settings.write') settings[change.name] = change.value;
    return method === 'settings.read' ? settings : snapshot;
  };
  const client = { call, close: () => undefined } as unknown as Client;
  const keeper = new ResilienceService(
    () => client,
    folder,
    (options) => {
      runs.push(options);
      options.signal.addEventListener('abort', () => reject(options.signal.reason));
      return promise;
    },
  );
  const { handlers } = keeper;
  const until = async (isMeant: (state: ResilienceState) => boolean): Promise<ResilienceState> => {
    for await (const state of handlers['resilience.follow'](undefined, new AbortController().signal))
      if (state !== null && isMeant(state)) return state;
    throw new Error('it never came');
  };
  return { keeper, handlers, runs, until, resolve, reject };
}

test('allows one run at a time, which publishes its progress and then its report', async () => {
  const { handlers, runs, until, resolve } = keeperOf();
  await handlers['resilience.start'](START);
  expect(runs).toMatchObject([{ faults: ['hung'], requests: ['GET web:8000/'] }]);
  await expect(handlers['resilience.start'](START)).rejects.toMatchObject({ code: 'run-in-progress' });
  const trial = { fault: 'hung' as const, edge: 'web → store' };
  runs[0]?.onProgress({ step: 'trying', trial, done: 1, of: 4, leftMs: 9_000 });
  expect(await until(({ progress }) => progress?.of === 4)).toMatchObject({ project: 'shop', progress: { trial } });
  resolve(REPORT);
  expect(await until(({ progress }) => progress === null)).toMatchObject({ report: REPORT, failure: null });
});

test('the last report survives a restart', async () => {
  const settings = {};
  const first = keeperOf(SHOP, settings);
  await first.handlers['resilience.start'](START);
  first.resolve(REPORT);
  await first.keeper.close();
  expect(await keeperOf(SHOP, settings).until(() => true)).toEqual({
    project: 'shop',
    progress: null,
    report: REPORT,
    failure: null,
  });
});

test('a run is saved by itself, and so is the last one of a release that kept no list', async () => {
  const cells = [cellOf('slow', { atMs: 500 }), cellOf('hung', { atMs: 1_500 })];
  const stored = { ...reportOf(...cells), startedAtMs: 1_000, isMerged: true };
  const { keeper, handlers, resolve } = keeperOf(SHOP, { 'resilience.report': stored });
  await handlers['resilience.start'](START);
  resolve({ ...reportOf(cellOf('refused', { atMs: 2_500 })), startedAtMs: 2_000 });
  await keeper.close();
  writeFileSync(path.join(folder, 'resilience-runs/3000.report.json'), '{"version":');
  const runs = (await handlers['resilience.list'](undefined)).slice(0, 2);
  const reports = await Promise.all(runs.map(({ startedAtMs }) => handlers['resilience.read']({ startedAtMs })));
  expect(reports.map((report) => report?.rows[0]?.cells.map(({ fault }) => fault))).toEqual([['refused'], ['hung']]);
});

test('offered links outlast the next run, and are not stored', async () => {
  const settings = {};
  const { keeper, handlers, runs, until, resolve } = keeperOf(SHOP, settings);
  const offer = { sent: [], links: [{ request: 'GET web:8000/diary', text: 'Diary' }] };
  await handlers['resilience.start'](START);
  runs[0]?.onOffer?.(offer);
  resolve(REPORT);
  await keeper.close();
  expect(await until(() => true)).toMatchObject({ offer, run: { offer } });
  expect(JSON.stringify(settings)).toContain('shop');
  expect(JSON.stringify(settings)).not.toMatch(/diary/i);
  await handlers['resilience.start'](START);
  await keeper.close();
  const state = await until(() => true);
  expect([state.offer, state.run?.offer]).toEqual([offer, undefined]);
});

test('only the requests that a release which followed links has stored are in doubt', async () => {
  const report = { ...REPORT, requests: [{ request: 'GET web:8000/resetdb' }] };
  const restore = (stored: object) => keeperOf(SHOP, { 'resilience.report': stored }).until(() => true);
  expect((await restore(report)).mayHaveFollowedLinks).toBe(true);
  expect((await restore({ ...report, followsLinks: false })).mayHaveFollowedLinks).toBeUndefined();
});

test('closing ends the run and waits for it; that is not a failure', async () => {
  const { keeper, handlers, until } = keeperOf();
  await handlers['resilience.start'](START);
  await keeper.close();
  expect(await until(() => true)).toMatchObject({ progress: null, report: null, failure: null });
});

test('a run that stops before its first verdict shows its report, unless the user stopped it', async () => {
  const stopped: ResilienceReport = { ...REPORT, end: 'stopped', leftWorking: null };
  const [byItself, byUser] = [keeperOf(), keeperOf()];
  for (const { handlers } of [byItself, byUser]) await handlers['resilience.start'](START);
  byItself.resolve(stopped);
  expect((await byItself.until(({ progress }) => progress === null)).report).toMatchObject({ end: 'stopped' });
  byUser.resolve(stopped);
  await byUser.handlers['resilience.stop'](undefined);
  expect((await byUser.until(({ progress }) => progress === null)).report).toBeNull();
});

test('a failed run publishes its error', async () => {
  const { handlers, until, reject } = keeperOf();
  await handlers['resilience.start'](START);
  reject(new Error('the disk is full'));
  expect((await until(({ failure }) => failure !== null)).failure?.error).toContain('the disk is full');
});

test('does not start without a project, or while faults are active', async () => {
  const faulty = { ...SHOP, faults: [{}] };
  for (const [picture, code] of [
    [EMPTY_SNAPSHOT, 'no-project'],
    [faulty, 'project-unwell'],
  ] as const) {
    const { handlers, runs } = keeperOf(picture);
    await expect(handlers['resilience.start'](START)).rejects.toMatchObject({ code });
    expect(runs).toEqual([]);
  }
});

test("a project's report comes back when it is opened after another", async () => {
  const snapshot = { ...SHOP };
  const { handlers, until, resolve } = keeperOf(snapshot, {
    'resilience.report': { ...REPORT, project: 'blog', startedAtMs: 7 },
  });
  await handlers['resilience.start'](START);
  resolve(REPORT);
  await until(({ progress }) => progress === null);
  for (const name of ['blog', 'shop']) {
    snapshot.project = { ...SHOP.project, name };
    await handlers['resilience.recall'](undefined);
    expect(await until(() => true)).toMatchObject({ project: name, report: { project: name } });
  }
});

test('a retest begins with the report of its project, although another was tested in between', async () => {
  const snapshot = { ...SHOP };
  const { keeper, handlers, until, resolve } = keeperOf(snapshot);
  await handlers['resilience.start'](START);
  resolve(REPORT);
  await keeper.close();
  const later = keeperOf(snapshot, { 'resilience.report': { ...REPORT, project: 'blog', startedAtMs: 7 } });
  await later.handlers['resilience.start'](START);
  expect((await later.until(() => true)).report).toEqual((await until(() => true)).report);
  await later.keeper.close();
});
