/**
 * Measures the window under load: frame rate and memory with 20, 200 and 1,000 nodes at 2,000 requests/s, in Chromium
 * without a GPU. Also measures the cost of an idle window, and of the panel process with 100 idle nodes. The cluster is
 * fake; the panel and the window are the production builds.
 */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Figures, Options } from './measure.ts';
import { browserCpuFraction, framesPerSecond, heapBytes, openStage } from './panel/window.ts';

const SIZES = [20, 200, 1_000] as const;
const REQUESTS_PER_SECOND = 2_000;
/** Settling time before frames and bytes are counted over a fixed interval. */
const SETTLE_MS = 2_000;
/** An untouched window goes idle after a few seconds; V8 keeps compacting the heap for 30 s after startup. */
const REST_MS = 40_000;

type Say = Options['say'];

export async function run({ quick, say }: Options): Promise<Figures> {
  const figures: Figures = {};
  for (const nodes of SIZES) Object.assign(figures, await frames(nodes, quick ? 3_000 : 8_000, say));
  figures['heap_growth'] = await heapGrowth(quick ? 8_000 : 60_000, say);
  figures['window_idle_core_share'] = await idleWindowShare(quick ? 8_000 : 20_000, say);
  figures['panel_idle_core_share'] = await idlePanelShare(quick ? 5 : 20, say);
  return figures;
}

async function frames(nodes: number, forMs: number, say: Say): Promise<Figures> {
  const { page, close } = await openStage(nodes, REQUESTS_PER_SECOND);
  try {
    await page.waitForTimeout(SETTLE_MS);
    const fps = await framesPerSecond(page, forMs);
    say(`${nodes} nodes, 2,000 requests/s: ${fps.toFixed(1)} frames/s`);
    return { [`fps_${nodes}`]: fps };
  } finally {
    await close();
  }
}

/** Ratio of the live heap at the end to the live heap once the caches have filled. */
async function heapGrowth(forMs: number, say: Say): Promise<number> {
  const { page, close } = await openStage(200, REQUESTS_PER_SECOND);
  try {
    await page.waitForTimeout(forMs / 2 + SETTLE_MS);
    const before = await heapBytes(page);
    await page.waitForTimeout(forMs);
    const after = await heapBytes(page);
    say(`200 nodes: heap ${(before / 1e6).toFixed(1)} MB, ${forMs / 1_000} s later ${(after / 1e6).toFixed(1)} MB`);
    return after / before;
  } finally {
    await close();
  }
}

/** A default cluster with the demo traffic paused: heartbeats arrive, and nothing else happens. */
async function idleWindowShare(forMs: number, say: Say): Promise<number> {
  const stage = await openStage(9, 0);
  try {
    await stage.page.getByTestId('demo-traffic').and(stage.page.locator('[data-running="false"]')).waitFor();
    await stage.page.waitForTimeout(REST_MS);
    const share = await browserCpuFraction(stage, forMs);
    say(`window with 9 idle nodes and demo traffic paused: ${(share * 100).toFixed(2)} % of a core`);
    return share;
  } finally {
    await stage.close();
  }
}

async function idlePanelShare(seconds: number, say: Say): Promise<number> {
  const program = path.join(import.meta.dirname, 'panel', 'idle-panel.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [
    program,
    '58',
    '40',
    String(REST_MS),
    String(seconds),
  ]);
  const share = Number(stdout);
  say(
    `panel with 100 idle nodes (fake engine and monitors in its own process): ${(share * 100).toFixed(1)} % of a core`,
  );
  return share;
}
