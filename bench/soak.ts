/**
 * `npm run soak -- store --minutes 10 [--seed 1]`: real containers under faults; checks every history.
 * `npm run soak -- workers [--workers 1000]`: starts and removes workers repeatedly; checks for leaks.
 * `npm run soak -- queue --kills 200 [--per-second 500] [--seed 1]`: kills a real master repeatedly.
 * `npm run soak -- faults --kills 20 [--engine docker]`: kills the panel while faults of every kind are active.
 * `npm run soak -- hosts --cuts 20`: partitions and reconnects hosts under load. Needs root and Linux.
 * `npm run soak -- simulation [--seeds 5000] [--seed 1]`: simulates many seeds; the default start differs per run.
 */
import { parseArgs } from 'node:util';
import { execute } from '../scripts/test/stages.mjs';
import { soakFaults } from './soak/faults.ts';
import { soakHosts } from './soak/hosts.ts';
import { soakQueue } from './soak/queue.ts';
import { turnWorkersOver } from './soak/turnover.ts';
import { soakStore } from './soak/store.ts';

const usage =
  'usage: soak store [--minutes 1] [--seed 1] | soak queue [--kills 20] [--per-second 500] [--seed 1] | soak workers [--workers 1000] | soak faults [--kills 20] [--engine process] [--seed 1] | soak hosts [--cuts 20] [--seed 1] | soak simulation [--seeds 5000] [--seed 1]\n';

async function main(): Promise<number> {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: '1' },
      kills: { type: 'string', default: '20' },
      cuts: { type: 'string', default: '20' },
      'per-second': { type: 'string', default: '500' },
      engine: { type: 'string', default: 'process' },
      workers: { type: 'string', default: '1000' },
      seeds: { type: 'string', default: '5000' },
      seed: { type: 'string', default: String(Date.now() % 100_000) },
    },
  });
  const { engine, ...texts } = values;
  const numbers = Object.entries(texts).map(([name, text]) => [name, Number(text)] as const);
  const { minutes, kills, cuts, workers, seeds, seed, ...more } = Object.fromEntries(numbers) as Record<
    keyof typeof texts,
    number
  >;
  const say = (line: string): void => void process.stdout.write(`${line}\n`);
  const soaks = new Map<string | undefined, () => Promise<unknown>>([
    ['store', () => soakStore({ minutes, seed, say })],
    ['queue', () => soakQueue({ kills, perSecond: more['per-second'], seed, say })],
    ['workers', () => turnWorkersOver({ workers, atOnce: 10, say })],
    ['faults', () => soakFaults({ kills, engine: engine === 'docker' ? engine : 'process', seed, say })],
    ['hosts', () => soakHosts({ cuts, seed, say })],
    // Each `seed` has its own range, so that searches do not overlap.
    ['simulation', () => searchSeeds(1 + seed * 10_000, seeds)],
  ]);
  const soak = soaks.get(positionals[0]);
  const isRight = numbers.every(([name, number]) => number >= 0 && (name === 'minutes' || Number.isInteger(number)));
  if (soak === undefined || positionals.length > 1 || !isRight || !['docker', 'process'].includes(engine)) {
    process.stderr.write(usage);
    return 2;
  }
  say(`seed ${seed}`);
  say(JSON.stringify(await soak()));
  return 0;
}

/**
 * Runs the simulator on a range of seeds. It prints any seed that fails, and how to replay it. The unit tests cover the
 * first few seeds.
 */
async function searchSeeds(from: number, seeds: number): Promise<{ seeds: number }> {
  for (const scenario of ['compute', 'store']) {
    const range = ['--from', String(from), '--seeds', String(seeds)];
    const code = await execute('simulation', 'node', [
      'containers/cluster/sim/run.ts',
      '--scenario',
      scenario,
      ...range,
    ]);
    if (code !== 0) throw new Error('a seed failed');
  }
  return { seeds };
}

process.exitCode = await main().catch((error: unknown) => {
  process.stderr.write(`soak failed: ${error instanceof Error ? error.stack : String(error)}\n`);
  return 1;
});
