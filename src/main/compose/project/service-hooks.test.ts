import { expect, test, vi } from 'vitest';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import { readGracePeriods } from '#core/shared/services/grace-period.ts';
import { hasHooks, mayHaveHooks, readHooks, type Hook } from '#core/shared/services/hooks.ts';
import type { ContainerAction } from '../../shared/engine/docker/docker-engine-projects.ts';
import { ServiceHooks, type HookOptions } from './service-hooks.ts';

const commands = (...names: string[]): Hook[] => names.map((name) => ({ command: [name] }));
const HOOKS = new Map([['api', { pre_stop: commands('drain', 'flush'), post_start: commands('warm') }]]);

type Setup = HookOptions & {
  /** Exit codes by command; null if the container exits. */
  exits?: Record<string, number | null>;
  isUnchanged?: true;
  isUnreadable?: true;
  oneOff?: true;
};

/** The hooks and runtime calls of an action in order, then its error. */
async function stepsOf(action: ContainerAction, setup: Setup): Promise<string> {
  const { exits = {}, isUnchanged, isUnreadable, oneOff = false, ...options } = setup;
  const steps: string[] = [];
  const docker: ConstructorParameters<typeof ServiceHooks>[0] = {
    act: async (_node, _id, done) => steps.push(done) > 0 && !isUnchanged,
    async runHook(_node, _id, { command: [name = ''] }) {
      steps.push(name);
      return name in exits ? (exits[name] ?? null) : 0;
    },
  };
  const load = () =>
    isUnreadable ? Promise.reject(new Error('unreadable')) : Promise.resolve({ hooks: HOOKS, graceMsOf: () => null });
  await new ServiceHooks(docker, load)
    .act('api', { id: '1', service: 'api', oneOff }, action, options)
    .catch((error: Error & { code?: string }) => steps.push(`(${error.code ?? error.message})`));
  return steps.join(' ');
}

test.each<[ContainerAction, Setup, string]>([
  ['stop', {}, 'drain flush stop'],
  ['start', {}, 'start warm'],
  ['restart', {}, 'drain flush restart warm'],
  ['restart', { kills: true }, 'restart warm'],
  ['restart', { skips: ['post_start'] }, 'drain flush restart'],
  ['restart', { oneOff: true }, 'restart'],
  ['kill', {}, 'kill'],
  ['unpause', {}, 'unpause'],
  ['start', { isUnchanged: true }, 'start'],
  ['stop', { exits: { drain: 1 } }, 'drain (hook-failed)'],
  ['restart', { exits: { drain: 1 } }, 'drain restart warm (hook-failed)'],
  ['start', { exits: { warm: 1 } }, 'start warm (hook-failed)'],
  ['stop', { exits: { drain: null } }, 'drain stop'],
  ['restart', { isUnreadable: true }, '(unreadable)'],
  ['start', { isUnreadable: true }, 'start (unreadable)'],
])('%s with %j: %s', async (action, setup, steps) => {
  expect(await stepsOf(action, setup)).toBe(steps);
});

test('hooks are read without the escapes that Compose adds', () => {
  const services = { api: { pre_stop: [{ command: ['echo $$A $$$$'], environment: { A: 'x$$y', B: null } }] }, db: {} };
  expect(Object.fromEntries(readHooks(['WARN: a warning', JSON.stringify({ services })]))).toEqual({
    api: { pre_stop: [{ command: ['echo $A $$'], environment: { A: 'x$y', B: null } }], post_start: [] },
    db: { pre_stop: [], post_start: [] },
  });
});

test.each([
  ['services:\n  api:\n    pre_stop:', true, true],
  ['{ "services": { "api": { "post_start": [] } } }', true, true],
  ['include:\n  - other.yaml', false, true],
  ['services:\n  api:\n    # pre_stop:', false, false],
])('%j has hooks: %s, or may have: %s', (file, has, may) => {
  expect([hasHooks(file), mayHaveHooks(file)]).toEqual([has, may]);
});

test.each<[string, number, number]>([
  ['unset', 1_000, 10_000],
  ['long', 1_000, 3_690_000],
  ['short', 0, 0],
  ['short', 60_000, 60_000],
  ['of-another-file', 1_000, 1_000],
])('the service %s, whose container has %i ms to stop, gets %i ms', async (service, containerMs, expectedMs) => {
  const services = { unset: {}, long: { stop_grace_period: '1h1m30.5s' }, short: { stop_grace_period: '500ms' } };
  const periods = readGracePeriods([JSON.stringify({ services })]);
  const act = vi.fn<ConstructorParameters<typeof ServiceHooks>[0]['act']>();
  const hooks = new ServiceHooks({ act, runHook: async () => 0 }, async () => ({
    hooks: new Map(),
    graceMsOf: (name) => periods.get(name),
  }));
  const listed = { id: '1', service, facts: { service, lifecycle: { graceMs: containerMs } } } as ProjectContainer;
  for (const container of await hooks.withGracePeriods([listed])) await hooks.act(service, container, 'stop');
  expect(act.mock.calls).toEqual([[service, '1', 'stop', { kills: false, graceMs: expectedMs }]]);
});
