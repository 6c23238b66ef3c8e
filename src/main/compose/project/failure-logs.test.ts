import { expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import type { LogLine } from '../../shared/engine/engine.ts';
import { withContainerLogs } from './failure-logs.ts';

type Seen = Pick<ProjectContainer, 'id' | 'state' | 'exitCode' | 'unhealthy'> & { log: string };

function reasonWith(...seen: Seen[]): Promise<unknown> {
  const failure = new OrreryError('compose-failed', { reason: 'dependency failed to start', output: '' });
  const docker = {
    containers: () => Promise.resolve(seen.map((one) => ({ ...one, service: one.id }) as unknown as ProjectContainer)),
    async *logs(_: string, id: string): AsyncGenerator<LogLine> {
      const text = seen.find((one) => one.id === id)?.log ?? '';
      for (const line of text.split('\n')) yield await Promise.resolve({ atMs: null, stream: 'stdout', text: line });
    },
  };
  return withContainerLogs(failure, docker, 'shop').then((error) => (error as OrreryError).details['reason']);
}

const db: Seen = { id: 'db', state: 'running', exitCode: 0, unhealthy: 'no answer', log: 'FATAL: no such role' };
const job: Seen = {
  id: 'job',
  state: 'exited',
  exitCode: 1,
  unhealthy: null,
  log: 'start\nError: no table\n  at x.js',
};

test('a failed start reports the last error in the failed container’s log', async () => {
  expect(await reasonWith(db, job)).toBe('dependency failed to start; job says “Error: no table”');
  expect(await reasonWith(db)).toBe(
    'dependency failed to start; the health check of db says “no answer”; db says “FATAL: no such role”',
  );
  // A container that is still starting is not reported as the cause.
  expect(await reasonWith({ ...db, unhealthy: null })).toBe('dependency failed to start');
  expect(await reasonWith({ ...job, unhealthy: 'exit code -1' })).toBe(await reasonWith(job));
  expect(await reasonWith({ ...job, exitCode: 0 })).toBe('dependency failed to start');
  expect(await reasonWith({ ...job, log: '' })).toBe('dependency failed to start; job said nothing');
  const unable: Seen = { ...job, state: 'created', exitCode: 127, log: '' };
  expect(await reasonWith(db, unable)).toBe('dependency failed to start; job did not start');
});
