/** For tests: a private PostgreSQL server from the installed packages, in a temporary folder and on loopback. */
import { freePort } from '#containers/shared/free-port.testing.ts';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

/** User id of `nobody`. Used when the tests run as root, because PostgreSQL refuses to run as root. */
const NOBODY = 65_534;
const PACKAGES = '/usr/lib/postgresql';

export class TestPostgres {
  readonly folder: string;
  readonly port: number;
  readonly #asUser: { uid: number; gid: number } | Record<string, never>;
  #server: ChildProcess | null = null;

  /** Creates a database cluster, which `start` runs. Throws if PostgreSQL is not installed. */
  static async create(): Promise<TestPostgres> {
    const postgres = new TestPostgres(await freePort());
    const made = spawnSync(
      program('initdb'),
      ['-D', postgres.#data, '-U', 'orrery', '-A', 'trust', '-E', 'UTF8', '--locale=C.UTF-8', '--no-sync'],
      { ...postgres.#asUser, cwd: postgres.folder, encoding: 'utf8' },
    );
    if (made.status !== 0) throw new Error(`initdb: ${made.stderr}`);
    return postgres;
  }

  private constructor(port: number) {
    this.port = port;
    this.folder = mkdtempSync(path.join(tmpdir(), 'orrery-postgres-'));
    this.#asUser = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
    if (process.getuid?.() === 0) chownSync(this.folder, NOBODY, NOBODY);
  }

  get url(): string {
    return `postgres://orrery@127.0.0.1:${this.port}/postgres`;
  }

  get #data(): string {
    return path.join(this.folder, 'data');
  }

  /** Resolves when it accepts connections. */
  async start(): Promise<void> {
    const settings = ['listen_addresses=127.0.0.1', 'unix_socket_directories=', 'fsync=off', 'shared_buffers=8MB'];
    const server = spawn(
      program('postgres'),
      ['-D', this.#data, '-p', String(this.port), ...settings.flatMap((setting) => ['-c', setting])],
      { ...this.#asUser, cwd: this.folder, stdio: ['ignore', 'ignore', 'pipe'] },
    );
    this.#server = server;
    let output = '';
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`PostgreSQL does not start:\n${output}`)), WAIT_TIMEOUT_MS);
      server.once('exit', (code) => reject(new Error(`PostgreSQL ended with ${code}:\n${output}`)));
      server.stderr.on('data', (chunk: Buffer) => {
        output += chunk.toString();
        if (!output.includes('ready to accept connections')) return;
        clearTimeout(timer);
        resolve();
      });
    });
  }

  /** `crash`: immediate shutdown, like a power loss. `fast`: closes connections and shuts down cleanly. */
  async stop(how: 'fast' | 'crash' = 'fast'): Promise<void> {
    const server = this.#server;
    this.#server = null;
    if (server === null || server.exitCode !== null) return;
    const ended = new Promise((resolve) => server.once('exit', resolve));
    server.kill(how === 'fast' ? 'SIGINT' : 'SIGQUIT');
    await ended;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Finds a PostgreSQL program on the PATH or in Debian's installation folder. */
function program(name: string): string {
  const onPath = (process.env['PATH'] ?? '').split(path.delimiter).map((folder) => path.join(folder, name));
  const versions = existsSync(PACKAGES) ? readdirSync(PACKAGES) : [];
  const found = [...onPath, ...versions.map((version) => path.join(PACKAGES, version, 'bin', name))].find((file) =>
    existsSync(file),
  );
  if (found === undefined) throw new Error(`${name} is missing: install PostgreSQL (scripts/ci-setup.sh does)`);
  return found;
}
