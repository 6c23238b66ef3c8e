/**
 * Where a program of the host forwards the published ports, a trial decides whether the original can be paused.
 * @module-tag second-engine
 */
import { expect, onTestFinished, test, vi } from 'vitest';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { startForwardedEngine } from '../../../../shared/engine/docker/port-forwarder.testing.ts';
import { startProject } from '../small-project.testing.ts';

const composeFile = (port: number): string => `
services:
  counter:
    image: '\${ORRERY_IMAGE}'
    user: '0'
    init: true
    command: [-e, 'http.createServer(({ url }, response) => response.end(String(fs.appendFileSync("/log", url.slice(1)) ?? "log " + fs.readFileSync("/log")))).listen(8000)']
    ports: ['127.0.0.1:${port}:8000']
`;

test.each([
  [true, 'cannot pause', 'was started again'],
  [false, 'is paused', 'runs as before'],
])('a forwarder that keeps the ports: %s', async (keepsPorts, note, outcome) => {
  const engine = await startForwardedEngine(keepsPorts);
  vi.stubEnv('DOCKER_HOST', engine.url);
  onTestFinished(() => engine.end().finally(() => vi.unstubAllEnvs()));
  const project = await startProject((port) => ({ 'compose.yaml': composeFile(port) }));
  await project.get('/a');
  expect(await project.lendPorts()).toContainEqual(expect.stringContaining(note));
  // The forwarder opens a port only when it hears of its container.
  await expect.poll(() => project.get(), PROGRAM_POLL).toBe('log a');
  expect(await project.get('/b')).toBe('log ab');
  expect(await project.deleteCopy()).toEqual([expect.stringContaining(outcome)]);
  expect(await project.get()).toBe('log a');
});
