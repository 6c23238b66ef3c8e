/**
 * `orrery run` on two workers in Docker, beside Dask, Ray, multiprocessing.Pool and BullMQ. Orrery's rates include the
 * start and the removal of its cluster; those of the peers leave out their start.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { startRedis } from './compute/bullmq.ts';
import { PEERS_FOLDER } from './compute/peer-versions.ts';
import { Stage } from './compute/processes.ts';
import { pythonPeer, timed, watchMemory, workSeconds, type Timed } from './functions/commands.ts';
import { interleaved, logMachine, median, type Figures, type Options } from './measure.ts';

const ORRERY = path.resolve(import.meta.dirname, '../scripts/orrery.mjs');
const FILE_BYTES = 1_000_000;

type Job = (bench: Bench) => Promise<Figures>;
type Bench = {
  stage: Stage;
  /** Divides a number of inputs for `--quick`. */
  sized(count: number): number;
  orrery(job: string, args: string[], onStart?: (pid: number) => void): Promise<Timed>;
};

/** Runs a job over the numbers below `count`, and checks every result. Resolves with the seconds of the command. */
async function squares(
  { stage, orrery }: Bench,
  job: string,
  count: number,
  onStart?: (pid: number) => void,
): Promise<number> {
  const [inputs, out] = [path.join(stage.folder, 'numbers.jsonl'), path.join(stage.folder, 'results.jsonl')];
  const numbers = Array.from({ length: count }, (_, number) => number);
  writeFileSync(inputs, numbers.join('\n'));
  const { wholeS } = await orrery(job, ['--inputs', inputs, '--out', out, '--workers', '2'], onStart);
  const expected = numbers.map((number) => `{"input":${number},"result":${number ** 2}}\n`).join('');
  if (readFileSync(out, 'utf8') !== expected) throw new Error(`${job} gave wrong results`);
  return wholeS;
}

const JOBS: Record<string, Job> = {
  async python(bench) {
    const count = bench.sized(100_000);
    const rate = count / (await squares(bench, 'jobs.py:tiny', count));
    const dask = count / workSeconds(await pythonPeer('dask', 'tiny', count));
    const ray = count / workSeconds(await pythonPeer('ray', 'tiny', count));
    return { python_per_s: rate, dask_per_s: dask, ray_per_s: ray, python_vs_peers: rate / Math.max(dask, ray) };
  },
  async javascript(bench) {
    const count = bench.sized(100_000);
    const rate = count / (await squares(bench, 'tiny.mjs', count));
    const [program, file] = [
      path.join(PEERS_FOLDER, 'bullmq-sandboxed.mjs'),
      path.join(import.meta.dirname, 'functions/tiny.mjs'),
    ];
    const port = await startRedis(bench.stage);
    const bullmq = count / workSeconds(await timed([process.execPath, program, `${port}`, file, `${count}`], {}));
    return { javascript_per_s: rate, bullmq_per_s: bullmq, javascript_vs_bullmq: rate / bullmq };
  },
  async cpu(bench) {
    const count = bench.sized(5_000);
    const [orreryS, { wholeS: poolS }] = [
      await squares(bench, 'jobs.py:busy', count),
      await pythonPeer('pool', 'busy', count),
    ];
    return { cpu_s: orreryS, cpu_pool_s: poolS, cpu_time_vs_pool: orreryS / poolS };
  },
  async first({ stage, orrery }) {
    const inputs = path.join(stage.folder, 'one.jsonl');
    writeFileSync(inputs, '0');
    const { a, b } = await interleaved(
      5,
      async () => (await orrery('jobs.py:tiny', ['--inputs', inputs])).firstS,
      async () => (await pythonPeer('ray', 'tiny', 1)).firstS,
    );
    return { first_s: median(a), first_ray_s: median(b), first_time_vs_ray: median(a) / median(b) };
  },
  async million(bench) {
    const measure = async (count: number) => {
      const memory = watchMemory();
      const seconds = await squares(bench, 'jobs.py:tiny', count, memory.add).catch((error: unknown) => {
        memory.stop();
        throw error;
      });
      return { mb: memory.stop(), rate: count / seconds };
    };
    const [small, large] = [await measure(bench.sized(100_000)), await measure(bench.sized(1_000_000))];
    return {
      million_mb: large.mb,
      million_per_s: large.rate,
      million_memory_ratio: large.mb / small.mb,
      million_rate_ratio: large.rate / small.rate,
    };
  },
  async files({ stage, sized, orrery }) {
    const [folder, count] = [path.join(stage.folder, 'texts'), sized(2_000)];
    mkdirSync(folder);
    for (let at = 0; at < count; at++)
      writeFileSync(path.join(folder, `${at}.txt`), 'word '.repeat(FILE_BYTES / 5), { flush: true });
    const { wholeS, output } = await orrery('jobs.py:words', [folder, '--workers', '2']);
    if (output.split(`"result":${FILE_BYTES / 5}}`).length !== count + 1) throw new Error('words gave wrong results');
    const { wholeS: poolS } = await pythonPeer('pool', 'words', folder);
    return { files_s: wholeS, files_pool_s: poolS, files_time_vs_pool: wholeS / poolS };
  },
};

/** `files` names the jobs to run; by default all. */
export async function run({ quick, files: names = [], say }: Options): Promise<Figures> {
  logMachine(say);
  const figures: Figures = {};
  for (const name of names.length > 0 ? names : Object.keys(JOBS)) {
    const job = JOBS[name];
    if (job === undefined) throw new Error(`the jobs are ${Object.keys(JOBS).join(', ')}`);
    await using stage = await Stage.open();
    const code = path.join(stage.folder, 'code');
    cpSync(path.join(import.meta.dirname, 'functions'), code, { recursive: true });
    const env = { ORRERY_HOME: path.join(stage.folder, 'home') };
    const orrery: Bench['orrery'] = (file, args, onStart) =>
      timed(
        [process.execPath, ORRERY, 'run', path.join(code, file), '--engine', 'docker', '--fresh', ...args],
        env,
        onStart,
      );
    const bench: Bench = { stage, orrery, sized: (count) => (quick ? count / 20 : count) };
    // Builds the images.
    await squares(bench, 'jobs.py:busy', 1);
    const measured = await job(bench);
    say(
      `${name}: ${Object.entries(measured)
        .map(([figure, value]) => `${figure} ${Number(value.toPrecision(3))}`)
        .join(', ')}`,
    );
    Object.assign(figures, measured);
  }
  return figures;
}
