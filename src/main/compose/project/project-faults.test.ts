import { expect, test } from 'vitest';
import { projectFaultSite, type ProjectFaultContext } from './project-faults.ts';

const SPEC = { kind: 'partition', sideA: ['web'], sideB: ['api'], oneWay: true, forMs: 30_000 } as const;

/** An active fault, with the running containers and a record of what was healed. */
async function cut(oneWay = true, connections: { from: string; to: string; p50Ms: number }[] = []) {
  const up = new Set(['web', 'api', 'store']);
  const healed: string[] = [];
  const tap = { apply: async () => undefined, heal: async (id: string) => void healed.push(id) };
  const project = {
    taps: {
      connections,
      faultState: (_: string, id: string) => (id.includes('web→api') ? { packets: 3, dropped: 3 } : undefined),
      tapOf: (node: string) => (up.has(node) ? Promise.resolve(tap) : null),
    },
    find: (node: string) => ({ addresses: up.has(node) ? ['172.18.0.2'] : [] }),
    refresh: async () => undefined,
  };
  const nodes = [...up].map((node) => ({ node, role: 'service' }));
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const world = { project, clock, journal: { snapshot: () => ({ nodes }) } } as unknown as ProjectFaultContext;
  const injector = projectFaultSite('cut', world).injectNetworkFault({
    ...SPEC,
    sideA: ['web'],
    sideB: ['api'],
    oneWay,
  });
  await injector.before?.();
  await injector.apply(30_000);
  return { injector, up, healed };
}

test('a fault ends without error after its container has exited', async () => {
  const { injector, up, healed } = await cut();
  up.delete('api');
  await injector.renew?.('store', 30_000);
  await injector.lift?.();
  expect(await injector.after?.()).toEqual([]);
  expect(healed).toEqual(['cut/web→api/response-loss']);
});

test('a fault is removed from one container even if the other is down', async () => {
  const { injector, up, healed } = await cut();
  up.delete('web');
  await injector.lift?.();
  expect(healed).toEqual(['cut/web→api/loss']);
});

test('only the direction with traffic is measured', async () => {
  const { injector } = await cut(false, [{ from: 'web', to: 'api', p50Ms: 3 }]);
  expect(await injector.after?.()).toMatchObject([{ subject: 'web→api', found: 3 }]);
  expect(await injector.whole?.()).toMatchObject([{ subject: 'web→api' }]);
});

test('a pause that fails on one container rejects only after the others have settled', async () => {
  const slow = Promise.withResolvers<void>();
  const frozen: string[] = [];
  const project = {
    container: (node: string) => ({ id: node }),
    do: async (node: string) => {
      if (node === 'api') throw new Error('it is busy');
      await slow.promise;
      frozen.push(node);
    },
  };
  const world = { project, leases: { setEnd: () => undefined } } as unknown as ProjectFaultContext;
  const injector = projectFaultSite('ice', world).freeze(['web', 'api'], 30_000);
  const frozenWhenItFailed = injector.apply(30_000).then(
    () => null,
    () => [...frozen],
  );
  // Lets the rejection propagate.
  await new Promise(setImmediate);
  slow.resolve();
  expect(await frozenWhenItFailed).toEqual(['web']);
});

test('the watchdog starts before a pause is timed, so a slow start does not shorten the pause', async () => {
  const calls: unknown[] = [];
  const project = {
    container: (node: string) => ({ id: node }),
    refresh: async () => undefined,
    do: async (_node: string, action: string) => calls.push(action),
  };
  const leases = { hold: async () => calls.push('hold'), setEnd: (_fault: string, atMs: number) => calls.push(atMs) };
  const injector = projectFaultSite('ice', { project, leases } as unknown as ProjectFaultContext).freeze(['web'], 5);
  await injector.before?.();
  expect(calls).toEqual(['hold']);
  await injector.apply(30_000);
  expect(calls).toEqual(['hold', 30_000, 'pause']);
});

test('a service stays paused while any pause fault on it is active', async () => {
  const states = new Map([
    ['web', 'running'],
    ['api', 'running'],
  ]);
  const project = {
    container: (node: string) => ({ id: node, state: states.get(node) }),
    find: (node: string) => ({ state: states.get(node) }),
    refresh: async () => undefined,
    do: async (node: string, action: string) => states.set(node, action === 'pause' ? 'paused' : 'running'),
  };
  const leases = { setEnd: () => undefined, release: () => undefined };
  const site = projectFaultSite('ice', { project, leases } as unknown as ProjectFaultContext);
  const [one, other] = [site.freeze(['web', 'api'], 30_000), site.freeze(['web'], 30_000)];
  for (const injector of [one, other]) await injector.apply(30_000);
  await one.lift?.();
  for (const node of ['web', 'api']) await other.renew?.(node, 30_000);
  expect([...states.values()]).toEqual(['paused', 'running']);
});
