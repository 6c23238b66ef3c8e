import { expect, test } from 'vitest';
import type { ProjectContainer } from '../../shared/services/container.ts';
import { isStranded, lostNetworks } from './namespaces.ts';

const container = (change: Partial<ProjectContainer>) =>
  ({ id: 'api', state: 'running', startedAtMs: 2_000, networkOf: null, ...change }) as ProjectContainer;
const gate = container({ id: 'gate', startedAtMs: 1_000 });
const restarted = { ...gate, startedAtMs: 61_000, finishedAtMs: 60_000 };
const eventsOf = (api: ProjectContainer, owner: ProjectContainer, nodes: Parameters<typeof lostNetworks>[1] = []) =>
  lostNetworks(new Map(Object.entries({ api, gate: owner })), nodes);
const hasLostNetwork = (api: ProjectContainer, owner: ProjectContainer) => eventsOf(api, owner).length > 0;

test('a lost network is reported once', () => {
  const api = container({ networkOf: 'gate' });
  const measuring = { state: 'off', reason: 'it has no network' } as const;
  expect(eventsOf(api, restarted)).toMatchObject([
    { node: 'api', reason: 'lost its network when gate stopped; restart api once gate runs' },
    { measuring },
  ]);
  expect(eventsOf(api, restarted, [{ node: 'api', measuring }])).toEqual([]);
});

test.each(['networkOf', 'pidOf', 'ipcOf'] as const)('a restart of the owner strands a container with %s', (field) => {
  const api = container({ [field]: 'gate' });
  expect([isStranded(api, gate), isStranded(api, restarted)]).toEqual([false, true]);
  expect(isStranded({ ...api, startedAtMs: 62_000 }, restarted)).toBe(false);
  expect(hasLostNetwork(api, restarted)).toBe(field === 'networkOf');
});

test('a container has no network while its owner is down', () => {
  expect(hasLostNetwork(container({ networkOf: 'gate' }), { ...gate, state: 'exited' })).toBe(true);
  expect(hasLostNetwork(container({}), { ...gate, state: 'exited' })).toBe(false);
});

test('a container that died with its PID namespace is stranded; one that ended earlier or normally is not', () => {
  const killed = container({ pidOf: 'gate', state: 'exited', exitCode: 137, finishedAtMs: 60_020 });
  const others = [
    { ...killed, finishedAtMs: 30_000 },
    { ...killed, exitCode: 0 },
  ];
  expect([killed, ...others].map((one) => isStranded(one, restarted))).toEqual([true, false, false]);
});
