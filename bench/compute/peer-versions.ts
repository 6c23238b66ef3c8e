/** Reports the installed versions of the tools that Orrery is compared with (the peers). */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';

export const PEERS_FOLDER = path.resolve(import.meta.dirname, '..', 'peers');

/** One line per peer. Throws with installation instructions if one is missing. */
export function peerVersions(): string[] {
  return [
    firstLine('haproxy', ['-v']),
    firstLine('redis-server', ['--version']),
    firstLine('etcd', ['--version']),
    // `wrk -v` prints its usage and may exit with 1.
    firstLine('wrk', ['-v'], [0, 1]),
    ...['bullmq', 'ioredis', 'autocannon'].map((name) => `${name} ${moduleVersion(name)}`),
    `Node ${process.version} on both sides`,
  ];
}

function firstLine(program: string, args: string[], codes = [0]): string {
  const done = spawnSync(program, args, { encoding: 'utf8' });
  if (done.error !== undefined || !codes.includes(done.status ?? -1)) throw missing(program);
  return (done.stdout || done.stderr).split('\n')[0]?.trim() ?? program;
}

function moduleVersion(name: string): string {
  try {
    const manifest: unknown = JSON.parse(
      readFileSync(path.join(PEERS_FOLDER, 'node_modules', name, 'package.json'), 'utf8'),
    );
    return String((manifest as { version: unknown }).version);
  } catch (cause) {
    throw missing(name, cause);
  }
}

function missing(what: string, cause?: unknown): Error {
  return new Error(`${what} is not installed: run \`npm run bench:setup\``, { cause });
}
