/** Measures how long summarising and storing a 24-hour load test blocks the panel. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { createRandom } from '#algorithms/seeded-random.ts';
import { nameOfPlan, type LoadRun } from '#core/shared/load/load-run.ts';
import { RunningSummary } from '#core/shared/load/running-summary.ts';
import { runVirtually } from '#core/shared/load/virtual-run.testing.ts';
import { saveRun } from '#main/shared/load/stored-runs.ts';
import { openStore } from '#main/shared/store/store.ts';

const DAY_S = 86_400;
const PART_S = 200;

/** The longest block of the main thread, in ms. */
export async function dayEndHeldMs(): Promise<number> {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-bench-day-'));
  const store = await openStore({ file: path.join(folder, 'journal.sqlite'), nowMs: Date.now() });
  const held = monitorEventLoopDelay({ resolution: 1 });
  try {
    const { run, summary } = runOfADay();
    held.enable();
    await saveRun(store, { ...run, summary: summary.make() });
    held.disable();
    return held.max / 1e6;
  } finally {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** 100 requests/s on four workers: a few minutes of data, repeated to fill a day. */
function runOfADay(): { run: LoadRun; summary: RunningSummary } {
  const random = createRandom('day');
  const { plan, seconds: some } = runVirtually(
    { loop: { kind: 'open', rate: 100, shape: { kind: 'poisson' } }, durationMs: PART_S * 1_000 },
    (at) => ({ doneMs: at + random.exponential(5), worker: `worker-${random.integer(4)}` }),
  );
  const summary = new RunningSummary({ ...plan, durationMs: DAY_S * 1_000 });
  const seconds = Array.from({ length: DAY_S / PART_S }, (_, part) =>
    some.slice(0, PART_S).map((row) => ({ ...row, second: part * PART_S + row.second })),
  ).flat();
  for (const row of seconds) summary.upsert(row);
  const head = { run: 'day', name: nameOfPlan(plan), note: '', state: 'finished', by: 'user', cluster: null } as const;
  const rest = { startedAtMs: 0, endedAtMs: 0, summary: null, cpuS: null, failure: null, marks: [] };
  return { run: { ...head, ...rest, plan, seconds }, summary };
}
