/**
 * Spawn latency for one worker and for ten, from the call until the worker is ready for tasks, against as many parallel
 * `docker run` of the same image until each responds. Also measures kill until the tombstone is in the journal, a warm
 * cluster start, and the memory of an idle worker.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Client } from '#contract/contract.ts';
import { docker } from '#main/compose/tap/tapped-project.testing.ts';
import { DockerFloor } from './docker-floor.ts';
import { describe, interleaved, median, type Figures, type Options } from './measure.ts';
import { isRunning, memoryMb, removeNodes, spawnWorkers, until, withPanel } from './own-panel.ts';

const root = path.resolve(import.meta.dirname, '..');

export async function run({ quick, say }: Options): Promise<Figures> {
  const version = await docker('version', '--format', 'Docker {{.Server.Version}}');
  say(`peer: ${version}, docker run -d, same image, limits and network kind`);
  const warmStartS = await measureWarmStarts(quick ? 1 : 5);
  say(`cluster of 8 alive, from the npm command, warm: ${describe(warmStartS, 2)} s`);
  return withPanel(async (client) => {
    const { cluster } = await client.call('cluster.start', { engine: 'docker', workers: 1, datanodes: 0 });
    await until(client, isRunning);
    const floor = await DockerFloor.like(`orrery-${cluster}-worker-1`);
    try {
      return { warm_start_s: median(warmStartS), ...(await measureNodes(client, floor, { quick, say })) };
    } finally {
      await floor.remove();
    }
  });
}

async function measureNodes(client: Client, floor: DockerFloor, { quick, say }: Options): Promise<Figures> {
  const workerMb = await memoryMb(client, 'worker-1');
  say(`memory of an idle worker: ${workerMb.toFixed(1)} MB`);
  const killMs: number[] = [];
  const figures: Figures = { worker_mb: workerMb };
  for (const [name, count, rounds] of [
    ['spawn_vs_floor', 1, quick ? 5 : 15],
    ['spawn10_vs_floor', 10, quick ? 2 : 5],
  ] as const) {
    const { a, b } = await interleaved(
      rounds,
      async () => {
        const startedMs = performance.now();
        const nodes = await spawnWorkers(client, count);
        const tookMs = performance.now() - startedMs;
        killMs.push(await killAndWait(client, nodes[0] ?? ''));
        await removeNodes(client, nodes);
        return tookMs;
      },
      () => floor.run(count),
    );
    say(`${count} worker(s): click to ready ${describe(a, 0)} ms; docker run to first answer ${describe(b, 0)} ms`);
    figures[name] = median(a) / median(b);
    figures[`spawn${count === 1 ? '' : count}_ms`] = median(a);
  }
  say(`kill to tombstone: ${describe(killMs, 0)} ms`);
  return { ...figures, kill_to_tombstone_ms: median(killMs) };
}

async function killAndWait(client: Client, node: string): Promise<number> {
  const startedMs = performance.now();
  await client.call('nodes.kill', { nodes: [node] });
  await until(client, ({ nodes }) => nodes.some((known) => known.node === node && known.tombstone !== null));
  return performance.now() - startedMs;
}

/** Times from the npm command until it prints that everything is ready. Each cluster is stopped by a signal to npm. */
async function measureWarmStarts(rounds: number): Promise<number[]> {
  const home = await mkdtemp(path.join(tmpdir(), 'orrery-bench-'));
  const values: number[] = [];
  try {
    await upOnce(home); // Builds the bundles and the image where they are missing.
    for (let round = 0; round < rounds; round++) values.push(await upOnce(home));
  } finally {
    await rm(home, { recursive: true, force: true });
  }
  return values;
}

async function upOnce(home: string): Promise<number> {
  const startedMs = performance.now();
  const child = spawn('npm', ['run', '--silent', 'orrery', '--', 'up', '--engine', 'docker', '--json'], {
    cwd: root,
    env: { ...process.env, ORRERY_HOME: home },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  const failed = ended.then(([code]) => Promise.reject(new Error(`up ended with ${code}`)));
  await Promise.race([once(child.stdout, 'data'), failed]);
  const tookMs = performance.now() - startedMs;
  child.kill('SIGTERM');
  const [code] = (await ended) as [number | null];
  if (code !== 0) throw new Error(`up ended with ${code} after SIGTERM`);
  return tookMs / 1_000;
}
