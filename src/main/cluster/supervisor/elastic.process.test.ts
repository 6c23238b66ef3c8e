/** The autoscaler on real processes: load step and drop, a worker dying while draining, and a panel outage. */
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import { programsFolder } from '#containers/programs.testing.ts';
import type { MonitorEvent } from '#protocol/stream.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { ProcessEngine } from '../process-engine/process-engine.ts';
import { createPanel, type Panel } from '../../app/panel/panel.ts';
import { busyWorkers, membersByHealth, steadyLoad, work } from './steady-load.testing.ts';
import { LONG_TASK_MS, TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const SERVICE_MS = 100;
let home = '';
let panel: Panel;
let watch: ContainerEngine;

const createEngine = () => new ProcessEngine({ home, bundlesFolder: programsFolder() });
const openPanel = () => createPanel({ home, host: 'web', findEngine: () => Promise.resolve(createEngine()) });

beforeAll(async () => {
  home = await mkdtemp(path.join(os.tmpdir(), 'orrery-elastic-'));
  watch = createEngine();
  panel = await openPanel();
});

afterAll(async () => {
  await panel.close('remove');
  await watch.clean();
  await watch.close();
  await rm(home, { recursive: true, force: true });
});

const look = () => panel.handlers['cluster.picture'](undefined);
const workersIn = ({ nodes }: ClusterSnapshot, state: string) =>
  nodes.filter((node) => node.role === 'worker' && node.state === state).map(({ node }) => node);

/** Rechecks after every journal event until the condition holds. */
async function until<T>(what: string, read: (snapshot: ClusterSnapshot) => T | null | false | undefined): Promise<T> {
  const stop = new AbortController();
  const late = setTimeout(() => stop.abort(), WAIT_TIMEOUT_MS);
  try {
    const first = await look();
    const found = read(first);
    if (found !== null && found !== undefined && found !== false) return found;
    for await (const _ of panel.handlers['journal.follow']({ afterSeq: first.seq }, stop.signal)) {
      const again = read(await look());
      if (again !== null && again !== undefined && again !== false) return again;
    }
    const { nodes } = await look();
    throw new Error(`waited for ${what}; workers: ${JSON.stringify(nodes.map(({ node, state }) => [node, state]))}`);
  } finally {
    clearTimeout(late);
    stop.abort();
  }
}

async function told<Type extends MonitorEvent['type']>(type: Type): Promise<Extract<MonitorEvent, { type: Type }>[]> {
  const events: JournalEvent[] = await panel.handlers['journal.page']({ beforeSeq: null, limit: 1_000 });
  return events
    .flatMap(({ body }) => (body.type === 'monitor-event' ? [body.event] : []))
    .filter((event): event is Extract<MonitorEvent, { type: Type }> => event.type === type);
}

async function publishedPorts(): Promise<number> {
  const { endpoints } = await look();
  return new Set([endpoints?.master, endpoints?.headnode, ...Object.values(endpoints?.course ?? {})]).size;
}

test('handles a load step with the panel down, a master restart, and a worker dying during scale-down', async () => {
  await panel.handlers['cluster.start']({ engine: 'process', workers: 1, datanodes: 0, name: null, coursePorts: [] });
  const { master } = await until('a running cluster', ({ phase, endpoints }) => phase === 'running' && endpoints);
  const set = (change: object): Promise<AutoscalerSnapshot> => panel.handlers['autoscaler.set'](change);
  await set({ enabled: true, thresholdMs: 300, minimum: 1, maximum: 4, standby: 1, shrinkAfterMs: TEST_TIMEOUT_MS });
  await until('a standby', (snapshot) => workersIn(snapshot, 'standby').length === 1);
  await expect(panel.handlers['nodes.spawn']({ role: 'worker', count: 1 })).rejects.toMatchObject({
    code: 'autoscaler-on',
  });

  // A load step while the panel is down: the master promotes the standby itself.
  await panel.close('leave');
  const step = steadyLoad(master, 25, SERVICE_MS);
  await expect.poll(async () => (await membersByHealth(master))['ready']).toBe(2);
  panel = await openPanel();
  // The missing workers are started, and the standby is replenished.
  await until('four workers and a standby', (snapshot) => {
    return workersIn(snapshot, 'ready').length === 4 && workersIn(snapshot, 'standby').length === 1;
  });
  expect(await publishedPorts()).toBe(2);
  const statuses = await step.stop();
  expect(statuses.filter((status) => status !== 200)).toEqual([]);
  expect(await told('took-over')).not.toEqual([]);

  // A restarted master's desired worker count is low until the workers rejoin. No worker may be removed meanwhile.
  const workers = [...workersIn(await look(), 'ready'), ...workersIn(await look(), 'standby')].sort();
  await panel.handlers['nodes.kill']({ nodes: ['master'] });
  await until('all workers again', (snapshot) => {
    const isUp = snapshot.nodes.some(({ node, state }) => node === 'master' && state === 'ready');
    return isUp && workersIn(snapshot, 'ready').length === 4 && workersIn(snapshot, 'standby').length === 1;
  });
  const after = await look();
  expect([...workersIn(after, 'ready'), ...workersIn(after, 'standby')].sort()).toEqual(workers);

  // Scale-down: workers drain to the minimum, and one dies while draining.
  const slow = Array.from({ length: 4 }, () => work(master, LONG_TASK_MS));
  // Every worker has a task to finish, so the one to be killed is still running while it drains.
  await expect.poll(() => busyWorkers(master)).toBe(4);
  await set({ maximum: 1 });
  const dying = await until('a worker that drains', (snapshot) => workersIn(snapshot, 'draining')[0]);
  const [victim] = (await watch.list()).filter(({ node }) => node === dying);
  if (victim === undefined) throw new Error(`${dying} has no process`);
  await watch.kill(victim);
  await until('one worker and one standby', ({ nodes }) => nodes.filter(({ role }) => role === 'worker').length === 2);
  expect(await Promise.all(slow)).toEqual([200, 200, 200, 200]);
  const decisions = await told('scaling-decided');
  expect(decisions.map(({ decision }) => decision.verdict)).toContain('maximum');

  const { left } = await panel.handlers['cluster.stop']({ keepAs: null });
  expect(left).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  expect(await watch.list()).toEqual([]);
});
