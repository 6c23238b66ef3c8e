/**
 * Starts taps: sidecar containers that capture the packets of a user's container and inject network faults. A tap
 * shares only that container's network namespace.
 */
import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { createInterface } from 'node:readline';
import type Docker from 'dockerode';
import { OrreryError } from '#protocol/errors.ts';
import { MACHINE } from '#protocol/tap.ts';
import type { TapHost, TapProcess } from '../tap-host.ts';
import { attach } from './docker-attach.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { dockerError, nullIfUnknown } from './docker-errors.ts';

/** Memory limit of a tap. At 150,000 gRPC messages a second, V8 lets garbage grow to about 90 MB before it collects it. */
const MEMORY_BYTES = 192 * 1024 * 1024;
const PIDS = 32;
/**
 * V8 flags that save memory. A small young generation is enough, because a tap has few long-lived objects. Background
 * compiler threads are disabled, because they never release their memory.
 */
export const LOW_MEMORY_FLAGS = ['--max-semi-space-size=1', '--single-threaded'];
const GONE_LIMIT_MS = 10_000;
/**
 * How many idle placeholder containers `takeAddresses` starts for addresses that it does not need. Docker assigns
 * addresses in order, so a few suffice.
 */
const MISSES_MAX = 4;
const ERROR_TEXT_MAX = 2_000;

export type DockerTapsOptions = {
  client: DockerClient;
  /** The image that contains the tap; built if it is missing. */
  image(): Promise<string>;
  /** Labels by which tap containers are found and removed. */
  labels: Record<string, string>;
  hasControlGroups(): Promise<boolean>;
};

export class DockerTaps implements TapHost {
  readonly #options: DockerTapsOptions;

  constructor(options: DockerTapsOptions) {
    this.#options = options;
  }

  async startTap(container: string | null): Promise<TapProcess> {
    const { client, image, labels, hasControlGroups } = this.#options;
    // A null `container` requests a tap on the host's loopback. That tap needs cgroups to attribute connections to
    // containers.
    if (container === null && !(await hasControlGroups()))
      throw new OrreryError('tap-refused', { container: MACHINE, reason: 'this Docker has no cgroups' });
    const options = tapOptions(
      `tap-${await this.#checkTappable(container)}`,
      await image(),
      labels,
      container === null ? ON_LOOPBACK : inNetwork(`container:${container}`),
    );
    try {
      const tap = await client.call(client.docker.createContainer(options));
      return await startOrRemove(client, tap);
    } catch (cause) {
      const error = dockerError(cause);
      if (error.code !== 'engine-failed') throw error;
      await this.#checkTappable(container);
      throw new OrreryError(
        'tap-refused',
        { container: container ?? MACHINE, reason: String(error.details['reason']) },
        { cause },
      );
    }
  }

  /** Starts a tap that has no network. */
  async startIsolatedTap(): Promise<TapProcess> {
    const { client, image, labels } = this.#options;
    const options = tapOptions('kernel-check', await image(), labels, inNetwork('none'));
    return startOrRemove(client, await client.call(client.docker.createContainer(options)));
  }

  /**
   * Tries to block `addresses` by starting idle placeholder containers until Docker has assigned each to one of them.
   * Returns a function that removes them.
   */
  async takeAddresses(network: string, addresses: readonly string[]): Promise<() => Promise<void>> {
    const { client, image, labels } = this.#options;
    const { docker, call } = client;
    const placeholders: TapProcess[] = [];
    const release = async (): Promise<void> => {
      await Promise.all(placeholders.map((placeholder) => placeholder.close()));
    };
    const options = async () => ({
      ...tapOptions(`address-holder-${network}`, await image(), labels, {
        arguments: [],
        rights: { NetworkMode: network },
      }),
      // A placeholder container just idles until stdin closes. It cannot run the tap program: without capabilities,
      // that program would exit at once and release the address.
      Cmd: [...LOW_MEMORY_FLAGS, '-e', 'process.stdin.resume()'],
    });
    try {
      const free = new Set(addresses);
      for (let misses = 0; free.size > 0 && misses < MISSES_MAX;) {
        const container = await call(docker.createContainer(await options()));
        placeholders.push(await startOrRemove(client, container));
        const { NetworkSettings: settings } = await call(container.inspect());
        if (!free.delete(settings.Networks[network]?.IPAddress ?? '')) misses += 1;
      }
      return release;
    } catch (error) {
      await release();
      throw error;
    }
  }

  /** Checks that a container can be tapped: it must be running, and must not use the host's network. Returns its name. */
  async #checkTappable(container: string | null): Promise<string> {
    if (container === null) return 'host-network';
    const { docker, call } = this.#options.client;
    const inspected = await call(docker.getContainer(container).inspect(), { node: container }).catch(nullIfUnknown);
    if (inspected?.State.Running !== true) throw new OrreryError('container-gone', { container });
    if (inspected.HostConfig.NetworkMode === 'host') throw new OrreryError('no-own-network', { container });
    return inspected.Name.replace(/^\//, '');
  }
}

/**
 * Attaches to a helper container and starts it. Removes the container if that fails, because Docker's AutoRemove
 * applies only after a successful start.
 */
export async function startOrRemove(client: DockerClient, tap: Docker.Container): Promise<TapProcess> {
  try {
    return await attachAndStart(client, tap);
  } catch (error) {
    await tap.remove({ force: true }).catch(() => undefined);
    throw error;
  }
}

async function attachAndStart(client: DockerClient, tap: Docker.Container): Promise<TapProcess> {
  const { docker, call, time } = client;
  const stream = await call(attach(client, tap.id));
  const output = new PassThrough();
  const errors = new PassThrough();
  let stderrTail = '';
  errors.on('data', (chunk: Buffer) => (stderrTail = `${stderrTail}${chunk}`.slice(-ERROR_TEXT_MAX)));
  docker.modem.demuxStream(stream, output, errors);
  for (const event of ['end', 'close', 'error']) stream.on(event, () => output.end());
  await call(tap.start());
  return {
    // Create the line reader only when iteration begins, so that earlier output stays buffered in the stream instead of
    // being lost.
    lines: { [Symbol.asyncIterator]: () => createInterface({ input: output })[Symbol.asyncIterator]() },
    // A write after the end would destroy the stream, with its unread output.
    write(line) {
      if (stream.writable) stream.write(`${line}\n`);
    },
    time,
    async close() {
      const gone = tap.wait({ condition: 'removed' }).catch(() => undefined);
      stream.end();
      await call(gone, { limitMs: GONE_LIMIT_MS })
        .catch(() => tap.remove({ force: true }))
        .catch((error: unknown) => {
          // The forced removal fails if Docker is already removing the container (409) or has just done so (404), as
          // happens on a busy machine. In both cases, keep waiting for it to be gone.
          const { statusCode } = error as { statusCode?: number };
          if (statusCode !== 409 && statusCode !== 404) throw error;
          return call(gone, { limitMs: GONE_LIMIT_MS * 6 });
        });
    },
    errors: () => stderrTail.trim(),
  };
}

/** Where a tap runs: the arguments of the tap program, and the namespaces and capabilities of its container. */
type TapPlacement = {
  arguments: string[];
  rights: Pick<Docker.HostConfig, 'NetworkMode' | 'PidMode' | 'UsernsMode' | 'CapAdd' | 'PortBindings'>;
};

/**
 * Places a tap in a network namespace. The tap may capture and queue packets, but has no access to the container's
 * files or processes.
 */
const inNetwork = (mode: string): TapPlacement => ({
  arguments: [],
  rights: { NetworkMode: mode, CapAdd: ['NET_ADMIN', 'NET_RAW'] },
});

/**
 * Places a capture-only tap on the host's loopback. The tap shares the host's PID namespace, because it reads
 * processes' file descriptors to find the owner of each connection.
 */
const ON_LOOPBACK: TapPlacement = {
  arguments: ['loopback'],
  // `UsernsMode: 'host'` is needed because a daemon that runs with `userns-remap` otherwise denies access to the host
  // network.
  rights: {
    NetworkMode: 'host',
    PidMode: 'host',
    UsernsMode: 'host',
    CapAdd: ['NET_RAW', 'SYS_PTRACE', 'DAC_READ_SEARCH'],
  },
};

/** Creation options for a helper container that runs until the panel closes the container's stdin. */
export function tapOptions(
  purpose: string,
  image: string,
  labels: Record<string, string>,
  placement: TapPlacement,
): Docker.ContainerCreateOptions {
  return {
    // The suffix tells it from a predecessor that is still being removed, and from the helper of another Orrery.
    name: `orrery-${purpose.replaceAll(/[^\w.-]/g, '-')}-${randomBytes(3).toString('hex')}`,
    Image: image,
    Cmd: [...LOW_MEMORY_FLAGS, 'tap', ...placement.arguments],
    User: '0:0',
    Env: ['MALLOC_ARENA_MAX=1'],
    Labels: labels,
    OpenStdin: true,
    // If the panel dies, the engine closes stdin and the tap exits.
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    HostConfig: {
      ...placement.rights,
      AutoRemove: true,
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
      ReadonlyRootfs: true,
      Memory: MEMORY_BYTES,
      MemorySwap: MEMORY_BYTES,
      PidsLimit: PIDS,
      // Disable logging: the panel reads the tap's output from the attached stream.
      LogConfig: { Type: 'none', Config: {} },
    },
  };
}
