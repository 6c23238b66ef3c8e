/** Runs the production build of the window in Chromium without a GPU. */
import path from 'node:path';
import { chromium, type Page } from '@playwright/test';
import { WORKERS_MAX } from '#contract/names.ts';
import { NODES_MAX } from '#core/shared/doctor/preflight.ts';
import { startWebHost } from '#main/shared/bridge/websocket-host.ts';
import type { Panel } from '#main/app/panel/panel.ts';
import { PanelBench, ready, start, until } from '#main/app/panel/panel.testing.ts';

export type BenchWindow = { page: Page; close(): Promise<void> };

/** Opens the Topology page of a fake cluster with `nodes` nodes, including the master and the headnode. */
export async function openStage(nodes: number, requestsPerSecond: number): Promise<BenchWindow> {
  const bench = new PanelBench({ beats: true, requestsPerSecond });
  const panel = await bench.open();
  const datanodes = Math.min(100, Math.floor(nodes * 0.4));
  const workers = nodes - 2 - datanodes;
  await start(panel, { workers: Math.min(workers, WORKERS_MAX), datanodes });
  await ready(panel);
  if (workers > WORKERS_MAX) {
    // The limit protects the engine, which is fake here.
    NODES_MAX.worker = workers;
    await panel.handlers['nodes.spawn']({ role: 'worker', count: workers - WORKERS_MAX });
  }
  await until(panel, (snapshot) => snapshot.nodes.filter(({ state }) => state === 'ready').length === nodes);
  const { page, close } = await openWindow(panel);
  return { page, close: () => close().then(() => bench.close()) };
}

/** Opens the Topology page of a running cluster, as a new user sees it after pausing the demo traffic. */
export async function openWindow(panel: Panel): Promise<BenchWindow> {
  await panel.handlers['demo.set']({ isOn: false });
  const folder = path.resolve(import.meta.dirname, '../../out/renderer');
  const host = await startWebHost({ handlers: panel.handlers, folder, port: 0 });
  const executablePath = process.env['ORRERY_CHROMIUM'] ?? '/usr/bin/chromium-headless-shell';
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--js-flags=--expose-gc'] });
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  page.on('pageerror', (error) => {
    throw error;
  });
  // Chromium aborts a navigation when Docker changes the machine's network interfaces.
  await page.goto(host.newLink()).catch(() => page.goto(host.newLink()));
  await page.locator('.react-flow__node').first().waitFor();
  return {
    page,
    async close() {
      await browser.close();
      await host.close();
    },
  };
}

/** CPU usage of all browser processes over `forMs`, as a fraction of a core. */
export async function browserCpuFraction({ page }: BenchWindow, forMs: number): Promise<number> {
  const browser = page.context().browser();
  if (browser === null) throw new Error('the page has no browser');
  const session = await browser.newBrowserCDPSession();
  const usedSeconds = async (): Promise<number> => {
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  const before = await usedSeconds();
  await page.waitForTimeout(forMs);
  return (1_000 * ((await usedSeconds()) - before)) / forMs;
}

/** Frames per second over `forMs`. */
export function framesPerSecond(page: Page, forMs: number): Promise<number> {
  return page.evaluate(
    (durationMs) =>
      new Promise<number>((resolve) => {
        const { requestAnimationFrame } = globalThis as unknown as { requestAnimationFrame(next: () => void): void };
        const startMs = performance.now();
        let frames = 0;
        const count = (): void => {
          frames += 1;
          const elapsedMs = performance.now() - startMs;
          if (elapsedMs < durationMs) requestAnimationFrame.call(globalThis, count);
          else resolve((frames * 1_000) / elapsedMs);
        };
        requestAnimationFrame.call(globalThis, count);
      }),
    forMs,
  );
}

/** Bytes of live objects after a garbage collection. */
export function heapBytes(page: Page): Promise<number> {
  return page.evaluate(() => {
    const known = globalThis as unknown as { gc?: () => void };
    known.gc?.();
    return (performance as unknown as { memory: { usedJSHeapSize: number } }).memory.usedJSHeapSize;
  });
}
