/**
 * `npm run --silent bench -- <name> [file…] [--quick] [--json]`: runs one benchmark. It compares with a baseline or a
 * peer measured in the same run, logs to stderr, and fails if a peer reports an error. With --json, stdout is one line:
 * a JSON object with the figures as top-level numbers.
 */
import { parseArgs } from 'node:util';
import type { Figures, Options } from './measure.ts';

type Bench = { run(options: Options): Promise<Figures> };

const BENCHES: Record<string, () => Promise<Bench>> = {
  spawn: () => import('./spawn.ts'),
  failover: () => import('./failover.ts'),
  functions: () => import('./functions.ts'),
  kill: () => import('./kill.ts'),
  kubernetes: () => import('./kubernetes.ts'),
  load: () => import('./load.ts'),
  panel: () => import('./panel.ts'),
  tap: () => import('./tap.ts'),
  'tap-idle': () => import('./tap-idle.ts'),
  peers: () => import('./peers.ts'),
  resilience: () => import('./resilience.ts'),
  'public-bugs': () => import('./public-bugs.ts'),
  scenarios: () => import('./scenarios.ts'),
  runs: () => import('./runs.ts'),
  requests: () => import('./requests.ts'),
  trackers: () => import('./trackers.ts'),
  volumes: () => import('./volumes.ts'),
  copy: () => import('./copy.ts'),
};
/** Benchmarks that accept arguments. */
const WITH_ARGUMENTS = new Set(['copy', 'functions', 'public-bugs', 'requests', 'runs', 'tap-idle', 'trackers']);

const OPTIONS = {
  quick: { type: 'boolean' },
  json: { type: 'boolean' },
  replay: { type: 'boolean' },
  save: { type: 'boolean' },
  table: { type: 'boolean' },
  parallel: { type: 'string' },
  recordings: { type: 'string' },
  orrery: { type: 'string' },
} as const;

const usage = `usage: bench <${Object.keys(BENCHES).join('|')}> [file…] [--quick] [--json]
       bench public-bugs [case…] [--parallel n] [--save] [--orrery clone] [--replay] [--table] [--recordings folder]
       bench runs --orrery clone [--quick] [-- folder option…]\n`;

async function main(): Promise<number> {
  let parsed;
  try {
    parsed = parseArgs({ allowPositionals: true, options: OPTIONS });
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n${usage}`);
    return 2;
  }
  const [name = '', ...files] = parsed.positionals;
  const load = BENCHES[name];
  const { quick = false, json, ...flags } = parsed.values;
  const hasStrayFlags =
    name !== 'public-bugs' && Object.keys(flags).some((flag) => name !== 'runs' || flag !== 'orrery');
  if (!load || hasStrayFlags || (files.length > 0 && !WITH_ARGUMENTS.has(name))) {
    process.stderr.write(usage);
    return 2;
  }
  const bench = await load();
  const figures = await bench.run({
    quick,
    files,
    flags,
    say: (line) => process.stderr.write(`${line}\n`),
  });
  const rounded = Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [name, Number(value.toPrecision(4))]),
  );
  if (json) process.stdout.write(`${JSON.stringify(rounded)}\n`);
  else for (const [name, value] of Object.entries(rounded)) process.stdout.write(`${name.padEnd(28)} ${value}\n`);
  return 0;
}

process.exitCode = await main().catch((error: unknown) => {
  process.stderr.write(`bench failed: ${error instanceof Error ? error.stack : String(error)}\n`);
  return 1;
});
