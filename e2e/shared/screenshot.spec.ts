/**
 * Generates the screenshots of the built-in cluster for the README and the guide; runs only with
 * ORRERY_WRITE_SCREENSHOT=1. Those of Compose projects and of several hosts are taken separately, from real runs.
 */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { PAGE_NAMES } from '../pages/orrery-window.ts';

const FILE = path.resolve(import.meta.dirname, '../../docs/screenshot.png');
const GUIDE = path.resolve(import.meta.dirname, '../../docs/pages.md');
const SCREENSHOTS = path.resolve(import.meta.dirname, '../../docs/pages');

/** Saves the window as `docs/pages/<name>.jpg`. Moderate quality keeps the repository small. */
async function saveScreenshot(page: Page, name: string): Promise<void> {
  // A pointer over a chart or a button would show its hover state.
  await page.mouse.move(0, 0);
  const jpeg = await page.screenshot({ type: 'jpeg', quality: 65, animations: 'disabled' });
  writeFileSync(path.join(SCREENSHOTS, `${name}.jpg`), jpeg);
}

test('a run of a function', async ({ own, openWindow }) => {
  const folder = path.join(os.tmpdir(), 'words');
  mkdirSync(path.join(folder, 'texts'), { recursive: true });
  copyFileSync(path.resolve(import.meta.dirname, '../../examples/words/count.py'), path.join(folder, 'count.py'));
  const text = readFileSync(GUIDE, 'utf8');
  for (let n = 100; n < 600; n++)
    writeFileSync(path.join(folder, `texts/${n}.txt`), n === 137 ? '' : text.slice(0, 10 * n));
  const window = await openWindow((await own.start()).panel);
  const { page } = window;
  await page.emulateMedia({ colorScheme: 'dark' });
  await window.open('Tasks');
  await page.getByRole('textbox', { name: 'Or type its full path' }).fill(path.join(folder, 'count.py'));
  await page.getByRole('button', { name: 'Load', exact: true }).last().click();
  await page.getByRole('textbox', { name: 'Inputs' }).fill(path.join(folder, 'texts'));
  await page.getByRole('button', { name: 'Run', exact: true }).click();
  await expect(page.getByRole('table', { name: 'Latest results' })).toContainText('texts/599.txt');
  await expect(page.getByText(/^loaded as count/)).toBeVisible();
  await saveScreenshot(page, 'tasks');
});

test('the built-in cluster', async ({ own, openWindow }) => {
  // A load test, then the screenshots.
  test.slow();
  const { panel, api } = await own.start();
  const window = await openWindow(panel);
  const { page, calculator, record } = window;
  await page.getByRole('button', { name: 'Start demo traffic' }).click();
  await page.emulateMedia({ colorScheme: 'dark', reducedMotion: 'no-preference' });
  await record.put('greeting', 'hello');
  await calculator.calculate('4 * (2 + 3)', '20');
  for (let n = 0; n < 40; n++) {
    await api.calculate(`${n} * ${n}`);
    await api.submitWork(150);
    if (n % 4 === 0) await api.put(`notes/${n}`, 'written');
  }
  await window.open('Weather');
  await page.getByText('Demo data', { exact: true }).click();
  await page.getByRole('button', { name: 'Paris', exact: true }).click();
  await expect(window.timeline.region).toContainText(/[1-9][\d.]*\/s/);

  await test.step('run a load test and kill a worker midway', async () => {
    await window.open('Load');
    const form = page.getByRole('form', { name: 'Setup' });
    await form.getByText('More settings').click();
    await form.getByRole('textbox', { name: 'Service time' }).fill('20ms,exponential');
    await form.getByRole('textbox', { name: 'Requests per second' }).fill('25');
    await form.getByRole('textbox', { name: 'Duration' }).fill('30s');
    await form.getByRole('textbox', { name: 'Warm-up' }).fill('2s');
    // Generator lag may be 1% of the threshold, so keep it generous: this machine also renders the window.
    await form.getByRole('textbox', { name: 'Thresholds' }).fill('p95<1s, errors<1%');
    await form.getByRole('textbox', { name: 'Name' }).fill('One of three workers dies');
    await form.getByRole('button', { name: 'Start' }).click();
    const progress = page.getByRole('progressbar', { name: 'Test progress' });
    await expect.poll(async () => Number(await progress.getAttribute('aria-valuenow'))).toBeGreaterThan(50);
    await page.getByRole('button', { name: 'Kill a worker', exact: true }).click();
    await window.open('Topology');
    await expect(page.getByRole('button', { name: /^Respawn worker-/ })).toBeVisible();
    // Edge rates are averages; wait until they have caught up with the kill.
    await expect(page.getByText(/^1[1-9] tasks\/s/).first()).toBeVisible();
    await page.mouse.move(0, 0);
    const image = await page.screenshot();
    writeFileSync(FILE, image);
    expect(image.byteLength).toBeGreaterThan(10_000);
    await window.open('Load');
    await expect(progress).toBeHidden();
  });

  await test.step('the pages that the guide shows', async () => {
    const guide = readFileSync(GUIDE, 'utf8');
    for (const name of PAGE_NAMES) {
      const route = (await window.link(name).getAttribute('href')) ?? '';
      const file = route.slice('#/'.length);
      if (!guide.includes(`](pages/${file}.jpg)`)) continue;
      // Its screenshot shows a Compose project.
      if (name === 'Resilience') continue;
      await window.open(name);
      // Record keys and scenarios load asynchronously.
      if (name === 'Records') await expect(page.getByRole('row').filter({ hasText: 'greeting' })).toBeVisible();
      if (name === 'Scenarios') await expect(page.getByRole('radio').first()).toBeVisible();
      await saveScreenshot(page, file);
    }
  });

  await test.step('what happened to a datanode', async () => {
    await window.open('Topology');
    await record.get('greeting', 'hello');
    const node = await record.replicas.first().innerText();
    await panel.run('kill', node);
    await window.topology.select(node);
    await window.inspector.panel.getByRole('button', { name: 'What happened?' }).click();
    await expect(page.getByRole('dialog')).toContainText('all its replicas replaced after');
    await saveScreenshot(page, 'what-happened');
  });
});
