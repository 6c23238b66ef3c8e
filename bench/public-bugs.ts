/**
 * Runs `orrery resilience` on public bugs, before and after their fix. Arguments name the cases, and `--quick` takes the
 * first only. The method is in public-bugs/README.md.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { FAULT_NAMES, type FaultName } from '#core/compose/resilience/recording/events.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { runResilience } from '#main/compose/resilience/run-resilience.ts';
import { logMachine, type Figures, type Options } from './measure.ts';
import { withPanel } from './own-panel.ts';

const FOLDER = path.join(import.meta.dirname, 'public-bugs');
const OUTAGES: FaultName[] = ['refused', 'restarted'];

/** A finding is a subject and the start of a message key. `inBoth` is a real weak spot that the fix does not touch. */
type Case = [request: string, faults: readonly FaultName[], bug: string, inBoth?: string];

const CASES: Record<string, Case> = {
  'ioredis-resubscribe': ['POST /events', OUTAGES, 'worker → redis: no-recovery.resubscribe'],
  'pg-listen-reconnect': ['POST /events', OUTAGES, 'worker → db: no-recovery'],
  'graphile-crash': ['POST /jobs', OUTAGES, 'worker → db: caller-ends'],
  'graphite-reconnect': ['GET /', OUTAGES, 'api → carbon: no-recovery'],
  'axios-body-timeout': ['GET /', FAULT_NAMES, 'api → catalog: no-timeout.body'],
  'bullmq-outage': ['POST /jobs', FAULT_NAMES, 'worker → redis: no-recovery', 'worker → redis: no-timeout'],
  'postgres-listen': ['POST /events', OUTAGES, 'worker → db: no-recovery.resubscribe'],
  'amqp-consumer': ['POST /jobs', OUTAGES, 'worker → rabbitmq: no-recovery.resubscribe'],
  'nats-gives-up': ['POST /events', OUTAGES, 'worker → nats: no-recovery'],
  'pg-boss-stop': ['POST /reports', ['stop'], 'worker: lost-work'],
  'fetch-half-body': ['GET /', FAULT_NAMES, 'api → catalog: no-timeout.stranded', 'api → catalog: no-timeout.body'],
  'drizzle-begin': ['POST /orders', FAULT_NAMES, 'api → db: pool-leak'],
};

function reportOf(name: string, [request, faults]: Case, variant: 'old' | 'new'): Promise<ResilienceReport> {
  process.env['V'] = variant;
  return withPanel(async (client) => {
    await client.call('projects.open', { path: path.join(FOLDER, name) });
    const requests = [request.replace(' ', ' api:8000')];
    return runResilience({
      client,
      signal: new AbortController().signal,
      faults,
      requests,
      only: [],
      onProgress: () => undefined,
    });
  });
}

const findingsIn = (report: ResilienceReport): string[] =>
  checksOf(report).flatMap(({ edge, cell }) =>
    cell.weaknesses.map(({ said }) => `${edgeText(edge)}: ${said.text.replace('resilience.weak.', '')}`),
  );

/** Whether the fixed variant has no false alarm, and a verdict in each check of the bug's subject. */
function isCleared(report: ResilienceReport, [, , bug, inBoth]: Case): boolean {
  const checks = checksOf(report).filter(({ edge }) => bug.startsWith(`${edgeText(edge)}:`));
  const isJudged = checks.length > 0 && checks.every(({ cell }) => cell.state !== 'unclear');
  return isJudged && findingsIn(report).every((finding) => inBoth !== undefined && finding.startsWith(inBoth));
}

export async function run({ quick, files = [], say }: Options): Promise<Figures> {
  if (!existsSync(path.join(FOLDER, 'node_modules'))) throw new Error(`first run "npm install" in ${FOLDER}`);
  logMachine(say);
  const names = files.length > 0 ? files : Object.keys(CASES).slice(0, quick ? 1 : undefined);
  const figures = { pairs: names.length, bugs_found: 0, fixes_cleared: 0, right_on_both: 0 };
  for (const name of names) {
    const pair = CASES[name];
    if (pair === undefined) throw new Error(`${name} is none of ${Object.keys(CASES).join(', ')}`);
    const [, , bug] = pair;
    const [old, fixed] = [await reportOf(name, pair, 'old'), await reportOf(name, pair, 'new')];
    for (const report of [old, fixed]) say(`${report.project}: ${reportText(report, { width: 120 })}`);
    const [found, cleared] = [findingsIn(old).some((finding) => finding.startsWith(bug)), isCleared(fixed, pair)];
    figures.bugs_found += Number(found);
    figures.fixes_cleared += Number(cleared);
    figures.right_on_both += Number(found && cleared);
  }
  return figures;
}
