import { expect, test } from 'vitest';
import { afterPoll, applying, membersWith, REDIS_PROJECT, runningService } from '../state/store-snapshot.testing.ts';
import { readScenario } from './read-scenario.ts';
import { RoleTracker } from './role-tracker.ts';
import type { StepAction } from './step-schema.ts';

const actionOf = (step: string): StepAction =>
  readScenario(`name: x\nsteps: [{ ${step} }]`, 'test.yaml').steps[0]?.action ?? { kind: 'note' };
const resolve = (step: string, snapshot = REDIS_PROJECT, roles = new RoleTracker()) =>
  roles.resolve(actionOf(step), snapshot);

const ISOLATE = 'fault: { kind: partition, between: leader, and: rest }';
const ELECTED = { kind: 'leader-elected', store: null } as const;
const REJOINED = { kind: 'old-leader-rejoined', store: null } as const;
const LEADER_KILLED = applying(REDIS_PROJECT, {
  type: 'node-exited',
  node: 'a',
  cause: 'killed',
  exitCode: 137,
  atMs: 1,
});

test.each([
  ['kill: leader', { nodes: ['a'] }],
  ['kill: Leader.Redis', { nodes: ['a'] }],
  ['kill: [follower, app]', { nodes: ['b', 'app'] }],
  [ISOLATE, { spec: { sideA: ['a'], sideB: ['app', 'b', 'c'] } }],
  ['fault: { kind: partition, between: rest, and: [leader, app] }', { spec: { sideA: ['b', 'c'] } }],
  ['fault: { kind: link, from: leader, to: followers, delay: 1s }', { spec: { from: ['a'], to: ['b', 'c'] } }],
])('resolves %s', (step, resolved) => {
  expect(resolve(step)).toMatchObject(resolved);
});

test('a service named like a role resolves to that service', () => {
  expect(resolve('kill: leader', applying(REDIS_PROJECT, ...runningService('leader')))).toMatchObject({
    nodes: ['leader'],
  });
});

test('a missing or ambiguous role is an error', () => {
  expect(() => resolve('kill: leader', LEADER_KILLED)).toThrow('Redis has no leader at the moment');
  expect(() => resolve('kill: leader', { ...REDIS_PROJECT, replicatedStores: [] })).toThrow('No replicated store');
  expect(() => resolve('respawn: old-leader')).toThrow('needs an earlier fault step');
  const etcd = { store: 'app', system: 'etcd', product: 'etcd', members: membersWith({ app: 'leader' }) } as const;
  const twoStores = applying(REDIS_PROJECT, { type: 'store-detected', ...etcd });
  expect(() => resolve('kill: leader', twoStores)).toThrow('leader.a or leader.app');
  expect(resolve('kill: leader.etcd', twoStores)).toMatchObject({ nodes: ['app'] });
});

test('an isolated leader that still claims to lead is neither an election nor a rejoin', () => {
  const roles = new RoleTracker();
  expect(roles.isMet(ELECTED, REDIS_PROJECT)).toBe(true);
  resolve(ISOLATE, REDIS_PROJECT, roles);
  expect(roles.isMet(ELECTED, REDIS_PROJECT)).toBe(false);
  const split = afterPoll(REDIS_PROJECT, 'leader', 'leader').snapshot;
  expect([roles.isMet(ELECTED, split), roles.isMet(REJOINED, split)]).toEqual([true, false]);
  const rejoined = afterPoll(split, 'follower', 'leader').snapshot;
  expect(roles.isMet(REJOINED, rejoined)).toBe(true);
  // A second fault needs a second election and a second rejoin.
  resolve(ISOLATE, rejoined, roles);
  expect([roles.isMet(ELECTED, rejoined), roles.isMet(REJOINED, rejoined)]).toEqual([false, false]);
});

test('a leader that an earlier fault isolated does not count as elected after the next fault', () => {
  const roles = new RoleTracker();
  resolve(ISOLATE, REDIS_PROJECT, roles);
  const split = afterPoll(REDIS_PROJECT, 'leader', 'leader').snapshot;
  expect(roles.isMet(ELECTED, split)).toBe(true);
  expect(resolve('kill: leader', split, roles)).toMatchObject({ nodes: ['b'] });
  const killed = applying(split, { type: 'node-exited', node: 'b', cause: 'killed', exitCode: 137, atMs: 1 });
  expect(roles.isMet(ELECTED, killed)).toBe(false);
  const stale = afterPoll(killed, 'leader', 'unreachable').snapshot;
  expect(roles.isMet(ELECTED, stale)).toBe(false);
  // Once it has stepped down, it can be elected again.
  const steppedDown = afterPoll(stale, 'follower', 'unreachable').snapshot;
  expect(roles.isMet(ELECTED, afterPoll(steppedDown, 'leader', 'unreachable').snapshot)).toBe(true);
});

test('a leader that comes back without a failover was not elected', () => {
  const roles = new RoleTracker();
  resolve('kill: leader', REDIS_PROJECT, roles);
  expect(resolve('respawn: old-leader', LEADER_KILLED, roles)).toMatchObject({ nodes: ['a'] });
  expect([roles.isMet(ELECTED, LEADER_KILLED), roles.isMet(ELECTED, REDIS_PROJECT)]).toEqual([false, false]);
});
