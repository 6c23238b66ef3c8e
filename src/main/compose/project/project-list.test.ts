import { expect, test, vi } from 'vitest';
import { COMPOSE_LABELS } from '#core/shared/services/container.ts';
import { copyLabels } from '../../shared/engine/docker/docker-engine-copies.ts';
import { readProjects } from '../../shared/engine/docker/docker-engine-project-container.ts';
import { Projects } from './projects.ts';

const COPY = { name: 'shop-copy-1a2b3c', original: 'shop' };
const CONTAINERS = [
  { State: 'exited', Labels: { [COMPOSE_LABELS.project]: COPY.original } },
  { State: 'running', Labels: { [COMPOSE_LABELS.project]: COPY.name, ...copyLabels(COPY) } },
  { State: 'running', Labels: { [COMPOSE_LABELS.project]: 'shop-copy-2' } },
];

function projectsOnEngine(): Projects {
  const projects = new Projects({ onProgress: () => undefined } as unknown as ConstructorParameters<
    typeof Projects
  >[0]);
  const target = {
    engine: { prepare: () => Promise.resolve() },
    docker: { projects: () => Promise.resolve(readProjects(CONTAINERS)) },
  };
  vi.spyOn(projects, 'engine').mockResolvedValue(target as unknown as Awaited<ReturnType<Projects['engine']>>);
  return projects;
}

test("another Orrery's copy is not listed, unlike a project with a similar name", async () => {
  expect((await projectsOnEngine().list()).map(({ name }) => name)).toEqual(['shop', 'shop-copy-2']);
});

test("another Orrery's copy cannot be opened by its name", async () => {
  const opening = projectsOnEngine().open({ name: COPY.name }, new AbortController().signal);
  await expect(opening).rejects.toMatchObject({ code: 'project-not-found' });
});
