/** Attaches to the stdin, stdout and stderr of a container's main process. */
import type { Duplex } from 'node:stream';
import type { DockerClient } from './docker-engine-client.ts';

/**
 * dockerode's `attach` repeats its options as a request body. Podman passes that body on to the container's stdin, and
 * so does Docker if a proxy delivers it after the headers. This request has none.
 */
export function attach({ docker }: DockerClient, id: string, options: { detachKeys?: string } = {}): Promise<Duplex> {
  const request = {
    path: `/containers/${id}/attach?`,
    method: 'POST',
    options: { stream: true, stdin: true, stdout: true, stderr: true, ...options },
    file: Buffer.alloc(0),
    hijack: true,
    openStdin: true,
    isStream: true,
    statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
  };
  return new Promise((resolve, reject) => {
    docker.modem.dial(request, (error, stream) => (error ? reject(error) : resolve(stream as Duplex)));
  });
}
