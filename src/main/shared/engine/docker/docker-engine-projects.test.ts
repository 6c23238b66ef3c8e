import { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import type { DockerClient } from './docker-engine-client.ts';
import { DockerProjects } from './docker-engine-projects.ts';

test.each([
  ['leave the timeout to the runtime if the grace period is unknown', {}, [{}]],
  ['pass the grace period on', { graceMs: 10_000 }, [{ t: 10 }]],
  [
    'that kill skip the stop signal and the grace period',
    { kills: true, graceMs: 10_000 },
    [{ signal: 'SIGKILL', t: 0 }],
  ],
])('a stop and a restart %s', async (_, action, parameters) => {
  const asked: unknown[][] = [];
  const take = (...options: unknown[]) => Promise.resolve(void asked.push(options));
  const docker = { getContainer: () => ({ stop: take, restart: take }) };
  const client = { docker, call: (response: Promise<unknown>) => response } as unknown as DockerClient;
  const projects = new DockerProjects(client, () => Promise.resolve(true));
  await projects.act('db', 'id', 'stop', action);
  await projects.act('db', 'id', 'restart', action);
  expect(asked).toEqual([parameters, parameters]);
});

test.each([
  ['exec_create: pg_isready', false],
  ['exec_die', false],
  ['top', false],
  ['health_status: unhealthy', true],
  ['die', true],
  ['an action of a later version', true],
])('the event `%s` is a reason to list the containers: %s', async (Action, isReason) => {
  const docker = { getEvents: () => Promise.resolve(Readable.from([`${JSON.stringify({ Action })}\n`])) };
  const client = { docker, call: (response: Promise<unknown>) => response } as unknown as DockerClient;
  const [projects, onChange] = [new DockerProjects(client, () => Promise.resolve(true)), vi.fn<() => void>()];
  const watching = projects.watch('shop', new AbortController().signal, onChange, () => undefined);
  await expect(watching).rejects.toMatchObject({ code: 'engine-unavailable' });
  expect(onChange.mock.calls.length > 0).toBe(isReason);
});

const [BUILD, PULL] = [{ Build: [{ Ref: 'r1' }] }, { Pull: [{ Repository: 'docker.io/team/app' }] }];
const CONTAINERD = 'io.containerd.snapshotter.v1';

test.each([
  ['built, classic store', 'overlay2', [], undefined, true],
  ['pulled, classic store', 'overlay2', ['team/app@sha256:1'], undefined, false],
  ['built, containerd', CONTAINERD, ['team/app@sha256:1'], BUILD, true],
  ['built and pushed, containerd', CONTAINERD, ['team/app@sha256:1'], { ...BUILD, ...PULL }, true],
  ['pulled, containerd', CONTAINERD, ['team/app@sha256:1'], PULL, false],
  ['of unknown origin, containerd before API 1.53', CONTAINERD, ['team/app@sha256:1'], undefined, true],
])('an image with Compose’s label: %s', async (_, driver, RepoDigests, Identity, isBuiltHere) => {
  const docker = {
    listImages: () => Promise.resolve([{ Id: 'sha256:1', RepoTags: ['team/app:latest'], RepoDigests }]),
    getImage: () => ({ inspect: () => Promise.resolve({ Identity }) }),
    info: () => Promise.resolve({ DriverStatus: [['driver-type', driver]] }),
  };
  const client = { docker, call: (response: Promise<unknown>) => response } as unknown as DockerClient;
  const projects = new DockerProjects(client, () => Promise.resolve(true));
  expect((await projects.builtImages()).has('team/app:latest')).toBe(isBuiltHere);
});
