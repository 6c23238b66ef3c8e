/** Times whole commands of Orrery and its peers. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { PEERS_FOLDER } from '../compute/peer-versions.ts';

export const PEERS_PYTHON = path.join(PEERS_FOLDER, 'python');
const SAMPLE_MS = 500;

/** `firstS` is the time to the first line on stdout. */
export type Timed = { output: string; firstS: number; wholeS: number };

export async function timed(
  command: string[],
  env: Record<string, string>,
  onStart?: (pid: number) => void,
): Promise<Timed> {
  const startMs = performance.now();
  const child = spawn(command[0] ?? '', command.slice(1), {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onStart?.(child.pid ?? 0);
  let [output, log, firstMs] = ['', '', Infinity];
  child.stdout.on('data', (bytes: Buffer) => {
    firstMs = Math.min(firstMs, performance.now());
    output += bytes.toString();
  });
  child.stderr.on('data', (bytes: Buffer) => (log += bytes.toString()));
  const [code] = (await once(child, 'close')) as [number | null];
  if (code !== 0) throw new Error(`${command.join(' ')} ended with ${code}:\n${log.slice(-2_000)}`);
  return { output, firstS: (firstMs - startMs) / 1_000, wholeS: (performance.now() - startMs) / 1_000 };
}

/** The seconds that a peer has printed, which leave out its start. */
export const workSeconds = ({ output }: Timed): number => Number(/^result (\S+)/m.exec(output)?.[1]);

/** Ray calls outside addresses, so the peers get a network that has only loopback. */
export function pythonPeer(peer: string, job: string, size: number | string): Promise<Timed> {
  const python = path.join(PEERS_PYTHON, 'bin', 'python');
  if (!existsSync(python))
    throw new Error('Dask and Ray are not installed: run `npm run bench:setup` with micromamba on the PATH');
  const isolated = ['unshare', '--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
  const env = { RAY_USAGE_STATS_ENABLED: '0', PYTHONPATH: import.meta.dirname, PYTHONDONTWRITEBYTECODE: '1' };
  return timed([...isolated, python, path.join(import.meta.dirname, 'peer.py'), peer, job, String(size)], env);
}

/** Sums the peak memory of a command and of all nodes and functions on this machine, until `stop` returns it in MB. */
export function watchMemory(): { add(pid: number): void; stop(): number } {
  const peaks = new Map<string, number>();
  const read = (pid: string, file: string): string => {
    try {
      return readFileSync(`/proc/${pid}/${file}`, 'latin1');
    } catch {
      return '';
    }
  };
  const timer = setInterval(() => {
    for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      if (!peaks.has(pid) && !/ORRERY_(?:ROLE|OUTPUT)=/.test(read(pid, 'environ'))) continue;
      peaks.set(pid, Number(/VmHWM:\s*(\d+)/.exec(read(pid, 'status'))?.[1] ?? peaks.get(pid) ?? 0));
    }
  }, SAMPLE_MS);
  return {
    add: (pid) => void peaks.set(String(pid), 0),
    stop() {
      clearInterval(timer);
      return [...peaks.values()].reduce((sum, kb) => sum + kb / 1_000, 0);
    },
  };
}
