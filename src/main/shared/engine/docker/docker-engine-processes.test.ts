import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { DockerClient } from './docker-engine-client.ts';
import { DockerProcesses } from './docker-engine-processes.ts';

test.each([
  [
    'its shell lists them',
    'postgres\0-c\0fsync=off\0\r\npostgres: walwriter \0\0\r\n',
    ['postgres -c fsync=off', 'postgres: walwriter'],
  ],
  ['without a shell, only the main command is known', 'exec failed: no such file\r\n', ['entrypoint.sh -c fsync=off']],
])('if the engine cannot list a container’s processes, %s', async (_, output, expected) => {
  const container = {
    top: () => Promise.reject(new Error('unable to get all container pids')),
    inspect: async () => ({ Path: 'entrypoint.sh', Args: ['-c', 'fsync=off'] }),
    exec: async () => ({ start: async () => Readable.from([output]) }),
  };
  const client = { docker: { getContainer: () => container }, call: (response: unknown) => response };
  expect(await new DockerProcesses(client as unknown as DockerClient).commandLines('db', '1')).toEqual(expected);
});
