import { expect, onTestFinished, test, vi } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { ContainerServices } from './services.ts';

type Container = { state: string; startedAtMs: number; listens: boolean };

/** Crashes the server, while Docker and the tap's last report still show it. `onCheck` runs whenever the tap is asked. */
async function afterCrash(onCheck: (container: Container, checks: number) => unknown) {
  let [nowMs, checks] = [0, 0];
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const container = { service: 'api', state: 'running', startedAtMs: 1, listens: false };
  const isListening = async () => ((nowMs += 4_000), onCheck(container, (checks += 1)), container.listens);
  const taps = { listeningPorts: () => [8000], tapOf: async () => ({ isListening }) };
  const refresh = async () => undefined;
  const session = { containers: [{ node: 'api', container }], taps, find: () => container, refresh };
  const calls: string[] = [];
  const call = async (method: string) => {
    calls.push(method);
    Object.assign(
      container,
      method === 'nodes.kill' ? { state: 'exited' } : { state: 'running', startedAtMs: 2, listens: true },
    );
  };
  const services = new ContainerServices({ session, gates: { refresh }, client: { call } } as never);
  await services.awaitRunning();
  return { calls, exits: services.exits.length, listens: container.listens };
}

test.each<[string, Parameters<typeof afterCrash>[0], string[]]>([
  ['Docker reports late', (one, checks) => checks === 2 && (one.state = 'exited'), ['nodes.respawn']],
  ['leaves its file watcher running', () => undefined, ['nodes.kill', 'nodes.respawn']],
  ['a slow restart follows', (one, checks) => Object.assign(one, { startedAtMs: 2, listens: checks > 5 }), []],
])('waits for a server after a crash that %s', async (_, onCheck, calls) => {
  expect(await afterCrash(onCheck)).toEqual({ calls, exits: 1, listens: true });
});

test.each([
  ['has exited under its file watcher', ['nodemon'], ['nodes.kill']],
  ['is only silent', ['nodemon', 'node worker.js'], []],
  ['cannot be listed', [], []],
])('a worker that %s', async (_, later, expected) => {
  const listings = [['nodemon', 'node worker.js'], later];
  const container = { state: 'running' };
  const session = {
    containers: [{ node: 'worker', container }],
    taps: { listeningPorts: () => [] },
    stores: { processesOf: async () => listings.shift() },
    find: () => container,
    refresh: async () => undefined,
  };
  const calls: string[] = [];
  await new ContainerServices({
    session,
    client: { call: (method: string) => calls.push(method) },
  } as never).endIfCrashed('worker');
  expect(calls).toEqual(expected);
});

test('a worker whose exit only its gate shows is started again, and may then lack a helper process', async () => {
  const container = { service: 'worker', state: 'running', startedAtMs: 1 };
  const session = {
    containers: [{ node: 'worker', container }],
    taps: { listeningPorts: () => [] },
    stores: { processesOf: async () => ['worker', ...(container.startedAtMs === 1 ? ['scheduler'] : [])] },
    find: () => container,
  };
  const refresh = async () => {
    if (container.startedAtMs > 1) return;
    container.state = 'exited';
    throw new OrreryError('container-gone', { container: 'worker' });
  };
  const calls: string[] = [];
  const call = (method: string) => (calls.push(method), Object.assign(container, { state: 'running', startedAtMs: 2 }));
  const services = new ContainerServices({ session, gates: { refresh }, client: { call } } as never);
  await services.awaitRunning();
  services.noteWorking(['worker']);
  await services.endIfCrashed('worker');
  expect([calls, services.exits]).toEqual([['nodes.respawn'], [{ service: 'worker' }]]);
});
