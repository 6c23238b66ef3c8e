/**
 * Time from a click on Kill until the window has drawn the dead node's tombstone, with the default cluster on Docker.
 * The baseline is `docker kill` of the same container.
 */
import type { Page } from '@playwright/test';
import type { Client } from '#contract/contract.ts';
import { docker } from '#main/compose/tap/tapped-project.testing.ts';
import { describe, interleaved, median, type Figures, type Options } from './measure.ts';
import { isRunning, until, withPanel } from './own-panel.ts';
import { openWindow } from './panel/window.ts';

const NODE = 'worker-1';
/**
 * Wait between kills, so that work left from respawning a node does not count towards the next kill. No event signals
 * when the node and Docker are idle again.
 */
const SETTLE_MS = 1_500;

export function run({ quick, say }: Options): Promise<Figures> {
  return withPanel(async (client, panel) => {
    const { cluster } = await client.call('cluster.start', { engine: 'docker' });
    await until(client, isRunning);
    const { page, close } = await openWindow(panel);
    try {
      await page.getByTestId(`node-${NODE}`).click();
      const { a, b } = await interleaved(
        quick ? 5 : 15,
        () => withRespawn(client, page, () => clickToFrameMs(page)),
        () => withRespawn(client, page, () => dockerKillMs(`orrery-${cluster}-${NODE}`)),
      );
      say(`click until drawn ${describe(a, 0)} ms; docker kill ${describe(b, 0)} ms`);
      return { kill_to_frame_ms: median(a), kill_vs_floor: median(a) / median(b) };
    } finally {
      await close();
    }
  });
}

async function withRespawn(client: Client, page: Page, kill: () => Promise<number>): Promise<number> {
  await page.waitForTimeout(SETTLE_MS);
  const tookMs = await kill();
  await until(client, ({ nodes }) => nodes.some(({ node, engineState }) => node === NODE && engineState === 'exited'));
  await client.call('nodes.respawn', { nodes: [NODE] });
  await until(client, ({ nodes }) => nodes.some(({ node, state }) => node === NODE && state === 'ready'));
  return tookMs;
}

async function dockerKillMs(container: string): Promise<number> {
  const startedMs = performance.now();
  await docker('kill', container);
  return performance.now() - startedMs;
}

/**
 * Runs in the page, and measures from the next click until the tombstone is painted. The window applies events in
 * animation frames, and a task that is posted during a frame runs after that frame has been painted.
 */
const TIMED_KILL = `globalThis.timedKill = new Promise((resolve) => {
  addEventListener('click', ({ timeStamp }) => {
    const afterFrame = () => requestAnimationFrame(() => scheduler.postTask(check, { priority: 'user-blocking' }));
    const check = () => {
      if (document.querySelector('[data-testid="tombstone-${NODE}"]') === null) afterFrame();
      else resolve(performance.now() - timeStamp);
    };
    afterFrame();
  }, { capture: true, once: true });
}); undefined`;

async function clickToFrameMs(page: Page): Promise<number> {
  const button = page.getByRole('button', { name: 'Kill', exact: true });
  await button.hover();
  await page.evaluate(TIMED_KILL);
  await page.mouse.down();
  await page.mouse.up();
  return page.evaluate<number>('timedKill');
}
