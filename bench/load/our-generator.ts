/** Runs the generator in its own process, so its CPU time is measured like a peer's. Prints a JSON summary. */
import { completePlan, type LoadPlan } from '#core/shared/load/load-plan.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { summarise } from '#core/shared/load/load-summary.ts';
import { startGenerator } from '#main/shared/load/generator.ts';
import { wireTarget } from '#main/shared/load/target-requests.ts';

const [given = '{}'] = process.argv.slice(2);
const plan = completePlan({ seed: 'bench', warmupMs: 0, ...(JSON.parse(given) as Partial<LoadPlan>) });
const rows = new Map<number, LoadSecond>();
const generator = await startGenerator({
  plan,
  target: wireTarget(plan.target, null, 'bench'),
  onReport({ seconds }) {
    for (const row of seconds) rows.set(row.second, { ...row, atMs: 0, ready: null });
  },
});
const { cpuS } = await generator.finished;
const summary = summarise(
  plan,
  [...rows.values()].sort((a, b) => a.second - b.second),
);
process.stdout.write(`${JSON.stringify({ ...summary, workers: [], cpuS })}\n`);
