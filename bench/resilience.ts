/**
 * A full resilience run on a generated project: a gateway, 12 services, Redis and six PostgreSQL servers, with 30
 * connections and three planted weak spots. Also how the time to judge a recording grows with its size, which is all
 * that `--quick` measures.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { FAULT_NAMES } from '#core/compose/resilience/recording/events.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { shop } from '#core/compose/resilience/simulator/cases.testing.ts';
import { simulate } from '#core/compose/resilience/simulator/simulate.testing.ts';
import { runResilience } from '#main/compose/resilience/run-resilience.ts';
import { logMachine, median, type Figures, type Options } from './measure.ts';
import { withPanel } from './own-panel.ts';

const ROOT = path.resolve(import.meta.dirname, '..');
const AREAS = ['search', 'cart', 'account', 'order', 'review', 'stock'];
const DEFECTS: Record<string, string> = {
  'search-rules': 'no-timeout',
  cart: 'cache-needed',
  'order-rules': 'crashes',
};
const PLANTED = ['cart → cache cache-needed', 'order-rules → order-db crashes', 'search-rules → search-db no-timeout'];

function composeFile(): string {
  const image = '${ORRERY_IMAGE}';
  const scripts = `${ROOT}/bench/resilience:/app/bench:ro`;
  const lent = ['/usr/bin', '/usr/lib', '/usr/share', '/lib', '/lib64', '/etc/passwd'].map(
    (file) => `${file}:${file}:ro`,
  );
  const program = (name: string, command: string[], timeoutMs: number): object => ({
    image,
    entrypoint: ['/usr/local/bin/node', '/app/bench/service.mjs'],
    command,
    volumes: [scripts, `${ROOT}/node_modules:/app/node_modules:ro`],
    environment: { DEFECT: DEFECTS[name] ?? '', TIMEOUT_MS: timeoutMs },
    restart: 'always',
  });
  const database = {
    image,
    entrypoint: ['/bin/sh', '/app/bench/database.sh'],
    volumes: [scripts, ...lent],
    user: '65534',
    shm_size: '128m',
    stop_signal: 'SIGINT',
  };
  const services = {
    gateway: { ...program('gateway', AREAS, 5_000), ports: ['127.0.0.1::8000'] },
    cache: {
      image,
      entrypoint: ['/usr/bin/redis-server', '--bind', '0.0.0.0', '--protected-mode', 'no', '--save', ''],
      volumes: lent,
    },
    ...Object.fromEntries(
      AREAS.flatMap((area) => [
        [area, program(area, ['cache', `${area}-rules`, `${area}-db`], 3_000)],
        [`${area}-rules`, program(`${area}-rules`, [`${area}-db`], 0)],
        [`${area}-db`, database],
      ]),
    ),
  };
  return stringify({ services }, { aliasDuplicateObjects: false });
}

/** The ratio of the times to judge two recordings, divided by the ratio of their sizes. 1 is linear. */
function judgingGrowth(): number {
  const [small = 1, large = 1] = [200, 20].map((everyMs) => {
    const { events } = simulate(shop()({ everyMs, workMs: 2, timeoutMs: Infinity }), { faults: ['hung'] });
    const timesMs = [1, 2, 3].map(() => {
      const startMs = performance.now();
      replay(events);
      return performance.now() - startMs;
    });
    return median(timesMs) / events.length;
  });
  return large / small;
}

export async function run({ quick, say }: Options): Promise<Figures> {
  logMachine(say);
  const growth = { judging_growth_vs_linear: judgingGrowth() };
  if (quick) return growth;
  const folder = await mkdtemp(path.join(tmpdir(), 'orrery-bench-gateway-'));
  await writeFile(path.join(folder, 'compose.yaml'), composeFile());
  return withPanel(async (client) => {
    await client.call('projects.open', { path: folder });
    let [estimateMs, firstMs] = [0, 0];
    const report = await runResilience({
      client,
      signal: new AbortController().signal,
      faults: FAULT_NAMES,
      requests: AREAS.map((area) => `GET gateway:8000/${area}`),
      only: [],
      onProgress({ report: soFar, leftMs }) {
        if (soFar !== undefined) estimateMs ||= soFar.tookMs + leftMs;
        if (soFar !== undefined && weaknessesOf(soFar).length > 0) firstMs ||= soFar.tookMs;
      },
    });
    say(reportText(report, { width: 120 }));
    const found = weaknessesOf(report).map(({ edge, kind }) => `${edgeText(edge)} ${kind}`);
    const { judged, inconclusive } = coverageOf(report);
    return {
      ...growth,
      run_s: report.tookMs / 1_000,
      estimate_vs_run: estimateMs / report.tookMs,
      first_weak_spot_s: firstMs / 1_000,
      checks_judged: judged,
      checks_inconclusive: inconclusive,
      planted_missed: PLANTED.filter((one) => !found.includes(one)).length,
      other_weak_spots: found.filter((one) => !PLANTED.includes(one)).length,
    };
  }).finally(() => rm(folder, { recursive: true }));
}
