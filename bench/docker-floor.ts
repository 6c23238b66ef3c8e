/** Baseline for spawning: plain `docker run` of the same image, until the container's first response. */
import { get } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { CONTAINER_PORTS } from '#protocol/roles.ts';
import { docker } from '#main/compose/tap/tapped-project.testing.ts';

type Inspected = {
  Config: { Image: string; Env: string[]; Cmd: string[] | null };
  HostConfig: { Memory: number; NanoCpus: number; PidsLimit: number | null };
};

const NETWORK = 'bench-floor';
const SUBNET = '10.213.77';

export class DockerFloor {
  readonly #inspected: Inspected;
  #made = 0;

  private constructor(inspected: Inspected) {
    this.#inspected = inspected;
  }

  /** Copies this container's configuration. Addresses are static, so no lookup is timed. */
  static async like(container: string): Promise<DockerFloor> {
    const [inspected] = JSON.parse(await docker('inspect', container)) as Inspected[];
    if (!inspected) throw new Error(`there is no container ${container}`);
    await docker('network', 'rm', NETWORK).catch(() => undefined);
    await docker('network', 'create', '--subnet', `${SUBNET}.0/24`, NETWORK);
    return new DockerFloor(inspected);
  }

  /** Milliseconds from the first `docker run` until every container has responded once. */
  async run(count: number): Promise<number> {
    const startedMs = performance.now();
    const names = Array.from({ length: count }, () => this.#made++);
    await Promise.all(
      names.map(async (number) => Promise.all([docker(...this.#arguments(number)), firstResponse(addressOf(number))])),
    );
    const tookMs = performance.now() - startedMs;
    await docker('rm', '-f', ...names.map((number) => `bench-floor-${number}`));
    return tookMs;
  }

  async remove(): Promise<void> {
    await docker('network', 'rm', NETWORK);
  }

  #arguments(number: number): string[] {
    const { Config, HostConfig } = this.#inspected;
    const settings = {
      name: `bench-floor-${number}`,
      tmpfs: '/tmp',
      'cap-drop': 'ALL',
      'security-opt': 'no-new-privileges',
      memory: HostConfig.Memory,
      cpus: HostConfig.NanoCpus / 1e9,
      'pids-limit': HostConfig.PidsLimit ?? -1,
      network: NETWORK,
      ip: addressOf(number),
      'add-host': 'host.docker.internal:host-gateway',
    };
    const flags = Object.entries(settings).map(([flag, value]) => `--${flag}=${value}`);
    const env = Config.Env.filter((entry) => entry.startsWith('ORRERY_')).map((entry) => `--env=${entry}`);
    return ['run', '--detach', '--read-only', ...flags, ...env, Config.Image, ...(Config.Cmd ?? [])];
  }
}

const addressOf = (number: number) => `${SUBNET}.${10 + (number % 200)}`;

/** Resolves on the first HTTP response, whatever its status. */
async function firstResponse(host: string): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  while (performance.now() < deadlineMs) {
    const answered = await new Promise<boolean>((resolve) => {
      const request = get({ host, port: CONTAINER_PORTS.probe, path: '/', timeout: 250, agent: false }, (response) => {
        response.resume();
        resolve(true);
      });
      request.on('timeout', () => request.destroy());
      request.on('error', () => resolve(false));
    });
    if (answered) return;
    await pause(5);
  }
  throw new Error(`${host} gave no answer within 60 s`);
}
