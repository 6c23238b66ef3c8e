import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { scenarioProjects } from '../../compose/project/scenario-projects.ts';
import { PanelBench } from '../../app/panel/panel.testing.ts';
import { ScenarioService } from './scenario-service.ts';

/** A label of 64 characters cannot be encoded in a DNS query, so no request for it leaves this machine. */
const NO_HOST = `${'x'.repeat(64)}.invalid`;
const TEXT = 'name: x\nopen: { project: ../shop }\nsteps: [{ wait: all nodes are ready }]';

/** Runs TEXT; resolves with the projects opened for it and its result. */
async function run(place: string | null) {
  const opened: unknown[] = [];
  const call = async (method: string, input: unknown) => {
    if (method === 'projects.open') opened.push(input);
    return method === 'cluster.picture' ? EMPTY_SNAPSHOT : [];
  };
  const keeper = new ScenarioService(() => ({ call, close: () => undefined }) as unknown as Client, scenarioProjects);
  const { handlers } = keeper;
  await handlers['scenarios.start']({ file: 'a.yaml', path: place, text: TEXT, closes: null, allowRemote: [] });
  for await (const state of handlers['scenarios.follow'](undefined, new AbortController().signal))
    if (state?.phase === 'over') return { opened, result: state.result };
  throw new Error('it never ended');
}

test('a relative project path resolves against the folder of the scenario file', async () => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-keeper-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  mkdirSync(path.join(home, 'shop'));
  const { opened, result } = await run(path.join(home, 'scenarios', 'a.yaml'));
  expect(opened).toEqual([{ path: path.join(home, 'shop') }]);
  expect(result?.verdict).toBe('pass');
});

test('a relative project path is rejected if the location of the scenario file is unknown', async () => {
  const { opened, result } = await run(null);
  expect(opened).toEqual([]);
  expect(result?.judged).toMatchObject([{ reason: { text: expect.stringContaining('the full path is needed') } }]);
});

test('a recorded scenario has one step per kill, whether it was a fault or a node command', async () => {
  const bench = new PanelBench();
  onTestFinished(() => bench.close());
  const panel = await bench.running();
  await panel.handlers['faults.inject']({ kind: 'kill', nodes: ['worker-1'] });
  await panel.handlers['nodes.kill']({ nodes: ['worker-2'] });
  const { steps } = readScenario(await panel.handlers['scenarios.record'](undefined), 'r');
  expect(steps.map(({ action }) => action)).toEqual([
    { kind: 'kill', nodes: ['worker-1'] },
    { kind: 'kill', nodes: ['worker-2'] },
  ]);
});

test('a recorded scenario includes early actions even if thousands of events follow them', async () => {
  const nodes = [{ node: 'worker-1', role: 'worker', state: 'ready' }];
  const bodies = [
    { type: 'cluster-starting' },
    { type: 'cluster-ready' },
    { type: 'node-kill-asked', node: 'worker-1', by: 'user' },
    ...Array.from({ length: 2_500 }, () => ({ type: 'engine-back' })),
  ];
  const events = bodies.map((body, at) => ({ seq: at + 1, atMs: 1_000 + at, body })).reverse();
  const responses = {
    'cluster.picture': () => ({ ...EMPTY_SNAPSHOT, phase: 'running', cluster: 'a', nodes }),
    'journal.page': ({ beforeSeq, limit }: { beforeSeq: number | null; limit: number }) =>
      events.filter(({ seq }) => seq < (beforeSeq ?? Infinity)).slice(0, limit),
    'load.list': () => [],
  };
  const call = async (method: keyof typeof responses, input: never) => responses[method](input);
  const { handlers } = new ScenarioService(() => ({ call }) as unknown as Client, scenarioProjects);
  const { steps } = readScenario(await handlers['scenarios.record'](undefined), 'r');
  expect(steps.map(({ action }) => action)).toEqual([{ kind: 'kill', nodes: ['worker-1'] }]);
});

test('the running system is closed only with consent, and never for a rejected scenario', async () => {
  const bench = new PanelBench();
  onTestFinished(() => bench.close());
  const { handlers } = await bench.running();
  const { cluster } = await handlers['cluster.picture'](undefined);
  const start = (text: string, closes: { cluster: string; keepAs: null } | null) =>
    handlers['scenarios.start']({ file: 'a.yaml', path: null, text, closes, allowRemote: [] });
  const own = 'name: x\nopen: { workers: 1, datanodes: 1 }\nsteps: [{ wait: all nodes are ready }]';
  await expect(start(own, null)).rejects.toMatchObject({ code: 'conflict' });
  await expect(start(own, { cluster: 'another', keepAs: null })).rejects.toMatchObject({ code: 'conflict' });
  const elsewhere = `${own}\nload: { target: 'http://${NO_HOST}/' }`;
  const agreed = { cluster: cluster ?? '', keepAs: null };
  await expect(start(elsewhere, agreed)).rejects.toMatchObject({ code: 'remote-target' });
  await expect(start('name: x\nopen: { project: . }', agreed)).rejects.toMatchObject({ code: 'project-not-found' });
  expect(await handlers['cluster.picture'](undefined)).toMatchObject({ phase: 'running', cluster });
  await start(own, agreed);
  for await (const state of handlers['scenarios.follow'](undefined, new AbortController().signal))
    if (state?.phase === 'over') {
      expect(state.result?.judged).toMatchObject([{ verdict: 'pass', reason: null }]);
      return;
    }
});

test('a user scenario is saved, listed and removed, even if its YAML is incomplete', async () => {
  const bench = new PanelBench();
  onTestFinished(() => bench.close());
  const { handlers } = await bench.open();
  const id = 'Ma leçon.yaml';
  await handlers['scenarios.keep']({ id, text: 'name: é\nsteps: [', folder: '/projects/shop', replaces: null });
  await handlers['scenarios.keep']({ id, text: 'name: é\nsteps: [{', replaces: 'name: é\nsteps: [' });
  for (const replaces of [null, 'name: é\nsteps: ['])
    await expect(handlers['scenarios.keep']({ id, text: 'stale', replaces })).rejects.toMatchObject({
      code: 'conflict',
    });
  expect((await handlers['scenarios.list'](undefined)).filter(({ isOwn }) => isOwn)).toEqual([
    { id, text: 'name: é\nsteps: [{', isOwn: true, folder: '/projects/shop' },
  ]);
  await handlers['scenarios.remove']({ id });
  expect((await handlers['scenarios.list'](undefined)).some(({ isOwn }) => isOwn)).toBe(false);
});
