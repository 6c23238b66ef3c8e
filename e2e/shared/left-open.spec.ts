/** A page that stays open while the cluster changes shows what a fresh load of it shows. */
import path from 'node:path';
import type { Page } from '@playwright/test';
import { LONG_TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { expect, navigate, test } from '../fixtures.ts';
import { PAGE_NAMES, type OrreryWindow, type PageName } from '../pages/orrery-window.ts';
import { containersOf, docker } from '../support/docker.ts';
import { furnish, KEYS } from '../support/furnish.ts';

/** What a user opens on a page, beyond what it shows at first. */
const DETAILS: Partial<Record<PageName, (window: OrreryWindow) => Promise<void>>> = {
  Records: ({ records }) => records.read(KEYS[0]),
  Heartbeats: ({ heartbeats }) => heartbeats.row('worker-1').getByRole('button').click(),
  async Logs({ page }) {
    await page.getByRole('combobox', { name: 'Nodes to show' }).click();
    await page.getByRole('option', { name: 'worker-1' }).click();
    await page.keyboard.press('Escape');
  },
  Load: ({ page }) => page.getByText('Runs', { exact: true }).click(),
};

async function show(window: OrreryWindow, name: PageName): Promise<void> {
  await window.open(name);
  await DETAILS[name]?.(window);
}

/**
 * The lines of a page, without what differs from one moment to the next: measurements, times, and the axes of charts.
 * Names of nodes stay.
 */
function linesOf(page: Page): Promise<string[]> {
  return page.getByRole('main').evaluate((main: HTMLElement) => {
    const copy = main.cloneNode(true) as HTMLElement;
    // The doctor shows when it last checked. Routing decisions are sampled only while a window watches.
    const notCompared = 'svg, [role=img], [aria-label="Doctor"], [aria-label="Why this worker was chosen"]';
    for (const part of copy.querySelectorAll(notCompared)) part.remove();
    const walker = document.createTreeWalker(copy, NodeFilter.SHOW_TEXT);
    const lines: string[] = [];
    while (walker.nextNode()) lines.push(walker.currentNode.textContent ?? '');
    const measurement = /(?<!\w|[a-z]-)[<>−-]?\s?\d[\d\s.,:]*(?:(?:[mµ]?s|min|h|[kMG]i?B|B|%)(?![a-z])\s?)*/g;
    return lines.map((line) => line.replaceAll(measurement, '#').replaceAll(/#+/g, '#').trim()).filter(Boolean);
  });
}

/** A log's lines as the node wrote them, without the marks of restarts. */
const logOf = (page: Page): Promise<string[]> =>
  page.getByRole('log').locator('[title] > span:last-child').filter({ hasText: /\S/ }).allTextContents();

async function expectSame(name: PageName, open: Page, fresh: Page): Promise<void> {
  const read = name === 'Logs' ? logOf : linesOf;
  await expect(async () => {
    const [shown, expected] = await Promise.all([read(open), read(fresh)]);
    expect(expected, 'the fresh page has loaded').not.toEqual([]);
    // An open log also keeps the lines of a node's earlier runs.
    expect(name === 'Logs' ? shown.slice(-expected.length) : shown).toEqual(expected);
  }).toPass();
}

test('every page follows a kill, a respawn, a restart of the master and a resumed cluster @alone', async ({
  own,
  openWindow,
}) => {
  test.setTimeout(LONG_TEST_TIMEOUT_MS);
  const { panel, api } = await own.start({ args: ['--workers', '2', '--datanodes', '4', '--name', 'lab'] });
  const fresh = await openWindow(panel);
  await furnish(fresh, api);
  const open = new Map<PageName, OrreryWindow>();
  for (const name of PAGE_NAMES) {
    const window = await openWindow(panel);
    await show(window, name);
    // Painting thirteen pages without a graphics card would take most of the test's time.
    await window.page.evaluate(() => (document.documentElement.style.opacity = '0'));
    open.set(name, window);
  }
  const compareAll = async (): Promise<void> => {
    await fresh.open('Topology');
    await navigate(fresh.page, () => fresh.page.reload());
    for (const [name, window] of open)
      await test.step(name, async () => {
        await show(fresh, name);
        await expectSame(name, window.page, fresh.page);
      });
  };
  const [holder = ''] = (await api.get(KEYS[0])).replicas;

  await test.step('a worker and a datanode are killed, the worker is respawned, and the master restarts', async () => {
    await panel.run('kill', 'worker-1', holder);
    await expect.poll(async () => (await api.get(KEYS[0])).replicas.filter((node) => node !== holder)).toHaveLength(3);
    await panel.run('respawn', 'worker-1');
    const { incarnation } = await api.health('master');
    await panel.run('kill', 'master');
    await expect(async () => expect((await api.health('master')).incarnation).toBeGreaterThan(incarnation)).toPass();
    await expect(fresh.bar).toContainText('7/8 ready');
    await compareAll();
  });
  await test.step('the cluster is stopped and resumed', async () => {
    await panel.run('respawn', holder);
    await fresh.open('Topology');
    await fresh.stop('lab');
    await fresh.page
      .getByRole('table', { name: 'Kept clusters' })
      .getByRole('button', { name: /^Start/ })
      .click();
    await fresh.expectRunning(8);
    // The start page has replaced these pages meanwhile, and closed their details.
    for (const [name, window] of open) await DETAILS[name]?.(window);
    await compareAll();
  });
  await fresh.stop(null);
  expect(await panel.terminate()).toBe(0);
});

test('the running Compose projects are listed as they start and stop @docker', async ({ own, window, shared }) => {
  const project = path.basename(own.home).toLowerCase();
  const [node] = await containersOf(shared.report.cluster);
  const image = await docker('inspect', '--format', '{{.Image}}', node?.id ?? '');
  const labels = [`project=${project}`, 'service=web', 'oneoff=False'].map(
    (label) => `--label=com.docker.compose.${label}`,
  );
  await window.open('Resilience');
  await expect(window.page.getByLabel('Folder or Compose file').first()).toBeVisible();
  const listed = window.page.getByRole('group', { name: 'Running now:' }).getByText(project);
  const program = ['--entrypoint=/usr/local/bin/node', image, '-e', 'setInterval(() => {}, 1e6)'];
  const container = await docker('run', '--detach', '--network=none', ...labels, ...program);
  try {
    await expect(listed).toBeVisible();
  } finally {
    await docker('rm', '--force', '--volumes', container);
  }
  await expect(listed).toBeHidden();
});
