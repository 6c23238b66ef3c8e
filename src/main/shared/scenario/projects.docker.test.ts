/** A scenario of a Compose project, as `orrery test` runs it. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { completePlan } from '#core/shared/load/load-plan.ts';
import { isOver, type LoadPush } from '#core/shared/load/load-run.ts';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { describeExpected, describeActual } from '#core/shared/scenario/result-text.ts';
import { localClient } from '../command-line/panel-client.ts';
import { shareCache } from '../engine/shared-cache.testing.ts';
import { createPanel, type Panel } from '../../app/panel/panel.ts';
import { runScenario } from './run-scenario.ts';

const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-scenario-'));
// Compose names a project after its folder.
const folder = path.join(home, path.basename(home).toLowerCase());
let panel: Panel;
let client: Client;

beforeAll(async () => {
  cpSync(path.resolve(import.meta.dirname, '../../../../examples/shop'), folder, { recursive: true });
  // The load only reads products, so remove the services that only orders need. Each would cost a container and a tap.
  const compose = path.join(folder, 'compose.yaml');
  const idle = / {2}(?:packer|queue|visitors):\n(?: {4}.*\n)+/g;
  writeFileSync(compose, readFileSync(compose, 'utf8').replace(idle, ''));
  shareCache(path.join(home, 'panel'));
  panel = await createPanel({ home: path.join(home, 'panel'), host: 'web' });
  client = localClient(panel.handlers);
});
afterAll(async () => {
  client.close();
  await panel.close();
  rmSync(home, { recursive: true, force: true });
});

test('a fault on one connection affects its callers, and the project is shut down afterwards', async () => {
  const file = path.join(folder, 'slow-store.yaml');
  const { judged, load } = await runScenario(readScenario(readFileSync(file, 'utf8'), file), {
    client,
    folder,
    signal: new AbortController().signal,
    onTimelineEntry: () => undefined,
  });
  const failed = judged.filter(({ verdict }) => verdict === 'fail');
  expect(failed.map((one) => `${describeExpected(one.expected)}: ${describeActual(one)}`)).toEqual([]);
  expect(load?.summary?.ok, JSON.stringify(load?.summary)).toBeGreaterThan(0);
  const { phase } = await client.call('cluster.picture', undefined);
  expect(phase).toBe('stopped');
  expect(await client.call('projects.list', undefined)).not.toContainEqual(
    expect.objectContaining({ name: path.basename(folder) }),
  );
});

test('a load test is recorded with its thresholds and faults, and ends when its project closes', async () => {
  await client.call('projects.open', { path: folder });
  const { nodes, cluster } = await client.call('cluster.picture', undefined);
  const web = nodes.find(({ service }) => service?.service === 'web')?.service;
  const plan = completePlan({
    seed: 'shop',
    target: { kind: 'http', method: 'GET', url: `http://localhost:${web?.ports[0]?.host}/`, headers: {}, body: null },
    loop: { kind: 'open', rate: 10, shape: { kind: 'poisson' } },
    warmupMs: 0,
    thresholds: [{ metric: 'errors', limitShare: 0.5 }],
  });
  const { run } = await client.call('load.start', { plan, name: null, allowRemote: null });
  const until = async (isReached: (push: LoadPush) => boolean): Promise<LoadPush> => {
    for await (const push of client.stream('load.follow', undefined, new AbortController().signal))
      if (isReached(push)) return push;
    throw new Error('the panel ended');
  };
  await until(({ progress }) => (progress?.runMs ?? 0) > 1_000);
  await client.call('nodes.kill', { nodes: ['store'] });
  await client.call('load.stop', undefined);
  const { head } = await until((push) => push.head !== null && isOver(push.head.state));
  expect(head).toMatchObject({ run, cluster });
  const recorded = readScenario(await client.call('scenarios.record', undefined), 'recorded.yaml');
  expect(recorded).toMatchObject({
    open: { project: '.' },
    load: { target: `web:${web?.ports[0]?.container}/`, rate: 10 },
    steps: [{ action: { kind: 'kill', nodes: ['store'] } }],
    expect: { errors: { side: 'under', value: 0.5 } },
  });

  await client.call('load.start', { plan, name: null, allowRemote: null });
  await until((push) => push.head?.run !== run && (push.progress?.runMs ?? 0) > 500);
  await client.call('projects.close', { then: 'as-before' });
  const ended = await until((push) => push.head !== null && isOver(push.head.state));
  expect(ended.head).toMatchObject({ state: 'stopped', endedWithSystem: true });
});
