/** The copy of a project whose image was built again while it ran. The containerd store then drops the old image. */
import { expect, onTestFinished, test } from 'vitest';
import { dockerTestEngine } from '../../../shared/engine/docker/docker-engine.testing.ts';
import { docker } from '../../tap/tapped-project.testing.ts';
import { startProject } from './small-project.testing.ts';

const composeFile = (port: number, name: string): string => `
services:
  web: { build: { context: ., args: { BASE: '\${ORRERY_IMAGE}' } }, image: ${name}-web, init: true, ports: ['127.0.0.1:${port}:8000'] }
  worker: { image: ${name}-web, pull_policy: never, init: true, depends_on: [web], deploy: { replicas: 2 } }
`;
/** `/note` leaves a file in the container itself. */
const server = (version: string): string => `const fs = require('fs');
require('http').createServer(({ url }, response) => {
  if (url === '/note') fs.writeFileSync('/note', '');
  response.end('${version}' + (fs.existsSync('/note') ? ' with a note' : ''));
}).listen(8000);`;

test.each([
  ['an edit', 'edited', {}, 'first with a note'],
  ['no edit', 'first', {}, 'first with a note'],
  ['an edit', 'edited', { update: true }, 'edited'],
  ['no edit', 'first', { update: true }, 'first with a note'],
] as const)('after a build with %s (%s), a copy with %j responds with "%s"', async (_, version, options, expected) => {
  const project = await startProject((port, name) => ({
    'compose.yaml': composeFile(port, name),
    Dockerfile: 'ARG BASE\nFROM $BASE\nUSER 0\nCOPY main.cjs /\nCMD ["/main.cjs"]\n',
    'main.cjs': server('first'),
  }));
  const { name, folder, client } = project;
  onTestFinished(() => docker('rmi', '--force', `${name}-web`).then(() => undefined));
  await project.get('/note');
  project.write('main.cjs', server(version));
  const engine = await dockerTestEngine();
  onTestFinished(() => engine.end());
  await docker('compose', '--project-directory', folder, 'build', '--build-arg', `BASE=${engine.image}`);

  await project.lendPorts(options);
  expect(await project.get()).toBe(expected);
  const { nodes } = await client.call('cluster.picture', undefined);
  expect(nodes.map(({ state }) => state)).toEqual(['ready', 'ready', 'ready']);
  expect(await project.deleteCopy()).toEqual([expect.stringContaining('runs as before')]);
  expect(await project.get()).toBe('first with a note');
  expect(await docker('images', '--quiet', '--filter', `label=dev.orrery.copy.original=${name}`)).toBe('');
});
