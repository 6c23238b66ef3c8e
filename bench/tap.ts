/**
 * Overhead of a tap: nginx in one container and a client in another, alternately with and without a tap. Also checks
 * whether requests fail when a tap attaches or detaches.
 */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import type { TapReport } from '#protocol/tap.ts';
import { discoverDocker, machineContext } from '#main/shared/engine/docker/docker-discovery.ts';
import { connectDocker, type DockerClient } from '#main/shared/engine/docker/docker-engine-client.ts';
import { dockerTestEngine } from '#main/shared/engine/docker/docker-engine.testing.ts';
import { attachTap, type Tap } from '#main/compose/tap/tap.ts';
import { docker, TappedProject } from '#main/compose/tap/tapped-project.testing.ts';
import type { TapHost } from '#main/shared/engine/tap-host.ts';
import { BUNDLES } from './compute/cluster.ts';
import { LENT_PROGRAMS } from './lent-programs.ts';
import { describe, interleaved, median, type Figures, type Options } from './measure.ts';

type Bench = Options & {
  labelPrefix: string;
  project: TappedProject;
  engine: DockerClient;
  host: TapHost;
  service: string;
  client: string;
};

/** Warm-up runs of wrk between a tap's first (cold) run and its steady-state run. */
const WARM_UP_RUNS = 2;
const PROGRAMS = LENT_PROGRAMS.flatMap((volume) => ['--volume', volume]);
const NGINX = `
user root;
worker_processes auto;
error_log /dev/stdout notice;
pid /tmp/nginx.pid;
events { worker_connections 10000; }
http {
  access_log off;
  keepalive_requests 1000000000;
  client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c; uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e;
  server { listen 80; location / { root /srv; } }
}`;

export async function run(options: Options): Promise<Figures> {
  const own = await dockerTestEngine(BUNDLES);
  const { engine, home, image } = own;
  const [candidate] = discoverDocker(machineContext(os.homedir())).candidates;
  if (engine.taps === undefined || candidate === undefined) throw new Error('this engine has no taps');
  const client = connectDocker(candidate.target);
  const project = new TappedProject(image, own.unique);
  try {
    await project.start();
    await writeFile(path.join(home, 'nginx.conf'), NGINX);
    await writeFile(path.join(home, 'page.html'), 'x'.repeat(600));
    const nginx = ['--tmpfs', '/tmp', '--user', '0', '--entrypoint', '/usr/sbin/nginx', '--volume', `${home}:/srv:ro`];
    const service = await project.run([...PROGRAMS, ...nginx], ['-c', '/srv/nginx.conf', '-g', 'daemon off;']);
    await project.firstLine(service);
    const callers = await project.run([...PROGRAMS, '--entrypoint', '/usr/bin/sleep'], ['infinity']);
    const { labelPrefix } = own;
    const bench = { ...options, labelPrefix, project, engine: client, host: engine.taps, service, client: callers };
    options.say(
      `peer: the same ${(await version('nginx')).trim()} without a tap; ${os.cpus().length} processors for all`,
    );
    return { ...(await measureCost(bench)), ...(await measureTapChurn(bench)) };
  } finally {
    client.close();
    await project.end();
    await own.end();
  }
}

/** Throughput of 32 keep-alive connections, and latency of a single one. */
async function measureCost(bench: Bench): Promise<Figures> {
  const { quick, say } = bench;
  const samples: number[] = [];
  const megabytes: number[] = [];
  const tapped = <T>(measure: (tapContainer: string) => Promise<T>) =>
    withTap(bench, async (tap) => {
      const ended = new AbortController();
      const watched = watch(tap, ended.signal);
      const container = await docker('ps', '--quiet', '--filter', `label=${bench.labelPrefix}.cluster=taps`);
      const measured = await measure(container);
      ended.abort();
      samples.push(Math.max(...(await watched).map(({ sampledOneIn }) => sampledOneIn)));
      megabytes.push((await statsOf(bench.engine, container)).mb);
      return measured;
    });
  await wrk(bench, 32);
  const shares = { first: [] as number[], later: [] as number[] };
  const rates = await interleaved(
    quick ? 3 : 8,
    () =>
      tapped(async (container) => {
        shares.first.push((await loadWith(bench, [container])).othersShare);
        for (let run = 0; run < WARM_UP_RUNS; run++) await wrk(bench, 32);
        const { perCpuS, othersShare } = await loadWith(bench, [container]);
        shares.later.push(othersShare);
        return perCpuS;
      }),
    async () => (await loadWith(bench, [])).perCpuS,
  );
  const sampledOneIn = Math.max(...samples);
  const ofRates = megabytes.slice();
  const latencies = await interleaved(
    quick ? 2 : 3,
    () => tapped(async () => (await wrk(bench, 1)).p50Ms),
    async () => (await wrk(bench, 1)).p50Ms,
  );
  say(
    `requests per processor second with a tap ${describe(rates.a, 0)}, without ${describe(rates.b, 0)}; looked one tenth of a second in ${sampledOneIn}`,
  );
  // Compares neighbouring rounds, because the machine's speed changes over time.
  const ratios = rates.a.map((rate, round) => rate / (rates.b[round] ?? Number.NaN));
  say(`their ratio by round ${describe(ratios, 2)}; the tap's fraction of the CPU time ${describe(shares.later, 3)}`);
  say(`p50 of one connection with a tap ${describe(latencies.a, 3)} ms, without ${describe(latencies.b, 3)} ms`);
  say(`memory of the tap after that load: ${describe(ofRates)} MB`);
  return {
    tap_throughput_share: median(ratios),
    tap_cpu_share: median(shares.later),
    tap_first_cpu_share: median(shares.first),
    tap_added_p50_ms: median(latencies.a) - median(latencies.b),
    tap_mb: median(ofRates),
    tap_sampled_one_in: sampledOneIn,
  };
}

/**
 * Measures requests per CPU second of nginx, wrk and `others` together, which compete for the same cores. Unlike
 * requests per second, this does not depend on other load. `othersShare` is the fraction of that CPU time used by
 * `others`. It does not depend on the machine's speed either, but excludes the kernel's packet copies.
 */
async function loadWith(bench: Bench, others: readonly string[]): Promise<{ perCpuS: number; othersShare: number }> {
  const cpuNs = async (containers: readonly string[]) => {
    const stats = await Promise.all(containers.map((container) => statsOf(bench.engine, container)));
    return stats.reduce((sum, usage) => sum + usage.cpuNs, 0);
  };
  const look = () => Promise.all([cpuNs([bench.service, bench.client]), cpuNs(others)]);
  const before = await look();
  const { requests } = await wrk(bench, 32);
  const after = await look();
  const othersNs = after[1] - before[1];
  const allNs = after[0] - before[0] + othersNs;
  return { perCpuS: (requests * 1e9) / allNs, othersShare: othersNs / allNs };
}

/** A container's CPU time so far, and its memory as `docker stats` reports it: without inactive page cache. */
export async function statsOf(engine: DockerClient, container: string): Promise<{ cpuNs: number; mb: number }> {
  const all = await engine.docker.getContainer(container).stats({ stream: false, 'one-shot': true });
  // cgroup v1 and v2 name it differently.
  const stats: Partial<typeof all.memory_stats.stats> = all.memory_stats.stats;
  const bytes = all.memory_stats.usage - (stats.total_inactive_file ?? stats.inactive_file ?? 0);
  return { cpuNs: all.cpu_stats.cpu_usage.total_usage, mb: bytes / 1e6 };
}

/** Failed requests at 1,000/s while taps attach and detach; half of the requests use keep-alive. */
async function measureTapChurn({ quick, say, project, host, service }: Bench): Promise<Figures> {
  const url = `http://${await project.addressOf(service)}/page.html`;
  const callers = await Promise.all([10, 0].map((kept) => project.caller(url, 500, kept)));
  const failures = () => callers.flatMap((caller) => caller.failures);
  const answers = () => Promise.all(callers.map((caller) => caller.next(150)));
  await answers();
  const figures = { insert_failures: 0, remove_failures: 0 };
  for (let round = 0; round < (quick ? 3 : 5); round++) {
    const before = failures().length;
    const tap = await attachTap({ host, container: service });
    await answers();
    const between = failures().length;
    await tap.close();
    await answers();
    figures.insert_failures += between - before;
    figures.remove_failures += failures().length - between;
  }
  for (const reason of new Set(failures())) say(`failed while taps came and went: ${reason}`);
  await project.stop(callers);
  return figures;
}

async function withTap<T>({ host, service }: Bench, use: (tap: Tap) => Promise<T>): Promise<T> {
  const tap = await attachTap({ host, container: service });
  try {
    return await use(tap);
  } finally {
    await tap.close();
  }
}

async function watch(tap: Tap, signal: AbortSignal): Promise<TapReport[]> {
  const reports: TapReport[] = [];
  for await (const report of tap.reports(signal)) reports.push(report);
  return reports;
}

async function wrk(
  { service, client, quick }: Bench,
  connections: number,
): Promise<{ requests: number; p50Ms: number }> {
  const url = `http://${service}:80/page.html`;
  const length = `${quick ? 1 : 2}s`;
  const text = await docker('exec', client, '/usr/bin/wrk', '-t1', `-c${connections}`, `-d${length}`, '--latency', url);
  if (/Non-2xx|Socket errors/.test(text)) throw new Error(`wrk met errors: ${text}`);
  const [, p50 = '', unit = ''] = /50%\s+([\d.]+)(us|ms|s)/.exec(text) ?? [];
  const perMs = { us: 0.001, ms: 1, s: 1_000 }[unit] ?? Number.NaN;
  return { requests: Number(/(\d+) requests in/.exec(text)?.[1]), p50Ms: Number(p50) * perMs };
}

async function version(program: string): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(program, ['-v']);
  return stdout + stderr;
}
