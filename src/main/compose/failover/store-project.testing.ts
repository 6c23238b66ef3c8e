/** Runs `orrery failover` on a project whose containers use this machine's servers, and inspects it independently. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parse } from 'yaml';
import type { FailoverReport } from '#core/compose/failover/report.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { STORE_CLIENT_LABEL } from '../../shared/engine/docker/docker-engine-store-clients.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { SELF_SIGNED } from '../../shared/load/self-signed.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { docker } from '../tap/tapped-project.testing.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const LENT_FOLDERS = ['/usr/bin', '/usr/lib', '/usr/share', '/lib', '/lib64'];

const PATH = 'PATH=$$PATH:$$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)';
const SERVE = "exec postgres -D /tmp/data -h '*' -p 5544 -k /tmp";
const INITIALISE = `echo "$$POSTGRES_PASSWORD" >/tmp/password; initdb -D /tmp/data -U shop -A scram-sha-256 --pwfile /tmp/password --no-sync
  printf 'host all all samenet scram-sha-256\\nhost replication all samenet trust\\n' >>/tmp/data/pg_hba.conf`;
const COPY = 'until pg_basebackup -h primary -p 5544 -U shop -D /tmp/data -R -c fast --no-sync; do sleep 0.5; done';

const postgres = (setUp: string) => ({
  entrypoint: ['sh', '-c', `${PATH}; [ -d /tmp/data ] || { ${setUp}; }; ${SERVE}`],
});

/** Asynchronous streaming replication on port 5544, with a password and without a failover manager. */
export const POSTGRES_WITH_STANDBY = {
  primary: { ...postgres(INITIALISE), environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 's3cret' } },
  standby: postgres(COPY),
};

const REQUIRE_TLS = `echo "$$TLS_KEY" >/tmp/data/server.key; chmod 600 /tmp/data/server.key; echo "$$TLS_CERT" >/tmp/data/server.crt
  echo 'ssl = on' >>/tmp/data/postgresql.conf; sed -i 's/^host all all samenet/hostssl all all samenet/' /tmp/data/pg_hba.conf`;

/** The same, but clients must use TLS. */
export const POSTGRES_WITH_TLS = {
  ...POSTGRES_WITH_STANDBY,
  primary: {
    ...postgres(`${INITIALISE}; ${REQUIRE_TLS}`),
    environment: { ...POSTGRES_WITH_STANDBY.primary.environment, TLS_KEY: SELF_SIGNED.key, TLS_CERT: SELF_SIGNED.cert },
  },
};

type Services = Record<string, { volumes?: string[]; environment?: object; [key: string]: unknown }>;

export type CommandRun = {
  child: ChildProcess;
  stderr(): string;
  ended: Promise<{ code: number | null; stdout: string; stderr: string }>;
};

/**
 * Writes a Compose project to `folder`, from an example or from the given services. All services use Orrery's own image
 * with this machine's programs.
 */
export function writeStoreProject(folder: string, source: string | Services): void {
  mkdirSync(folder, { recursive: true });
  const file = path.join(folder, 'compose.yaml');
  if (typeof source === 'string') cpSync(path.join(ROOT, 'examples', source), folder, { recursive: true });
  const original =
    typeof source === 'string'
      ? (parse(readFileSync(file, 'utf8'), { merge: true }) as { services: Services }).services
      : source;
  const services = Object.entries(original).map(([name, service]) => [
    name,
    {
      ...service,
      image: '${ORRERY_IMAGE:-orrery-missing}',
      pull_policy: 'never',
      environment: { ...service.environment, PATH: '/usr/bin' },
      volumes: [...(service.volumes ?? []), ...LENT_FOLDERS.map((system) => `${system}:${system}:ro`)],
      dns: ['127.0.0.1'],
      stop_signal: 'SIGKILL',
    },
  ]);
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(services) }));
}

export class StoreProject {
  readonly root = mkdtempSync(path.join(os.tmpdir(), 'orrery-failover-'));
  readonly name = path.basename(this.root).toLowerCase();
  readonly #children = new Set<ChildProcess>();

  /** Starts the project and leaves it running, as a user would before the command. */
  async start(source: Parameters<typeof writeStoreProject>[1]): Promise<void> {
    chmodSync(this.root, 0o755);
    const [folder, home] = [path.join(this.root, this.name), path.join(this.root, 'home')];
    writeStoreProject(folder, source);
    shareCache(home);
    const panel = await createPanel({ home, host: 'web' });
    const client = localClient(panel.handlers);
    try {
      await client.call('projects.open', { path: folder });
      await client.call('projects.close', { then: 'leave' });
    } finally {
      client.close();
      await panel.close();
    }
  }

  failover(...args: string[]): CommandRun {
    const env = { ...process.env, ORRERY_HOME: path.join(this.root, 'home') };
    const command = [path.join(ROOT, 'scripts/orrery.mjs'), 'failover', this.name, ...args];
    const child = spawn(process.execPath, command, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#children.add(child);
    const output = { stdout: '', stderr: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output.stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output.stderr += text));
    const ended = once(child, 'close').then(([code]) => {
      this.#children.delete(child);
      return { code: code as number | null, ...output };
    });
    return { child, stderr: () => output.stderr, ended };
  }

  async report(...args: string[]): Promise<{ code: number | null; report: FailoverReport }> {
    const { code, stdout, stderr } = await this.failover('--json', ...args).ended;
    if (stdout === '') throw new Error(stderr);
    return { code, report: JSON.parse(stdout) as FailoverReport };
  }

  /** Runs a program in a service's container. */
  exec(service: string, ...command: string[]): Promise<string> {
    return docker('exec', `${this.name}-${service}-1`, ...command);
  }

  /** Lists the containers that are not running normally, and any remaining store clients. */
  async leftovers(): Promise<string> {
    const broken = [
      '--filter',
      `label=com.docker.compose.project=${this.name}`,
      '--filter',
      'status=exited',
      '--filter',
      'status=paused',
    ];
    const clients = ['--filter', `label=${STORE_CLIENT_LABEL}=${this.name}`];
    const lists = [broken, clients].map((filters) => docker('ps', '--all', '--format', '{{.Names}}', ...filters));
    return (await Promise.all(lists)).join('');
  }

  async remove(): Promise<void> {
    await Promise.all([...this.#children].map((child) => (child.kill('SIGTERM'), once(child, 'close'))));
    const ids = await docker('ps', '--all', '--quiet', '--filter', `label=com.docker.compose.project=${this.name}`);
    if (ids !== '') await docker('rm', '--force', '--volumes', ...ids.split('\n'));
    await docker('network', 'rm', `${this.name}_default`).catch(() => undefined);
    rmSync(this.root, { recursive: true, force: true });
  }
}
