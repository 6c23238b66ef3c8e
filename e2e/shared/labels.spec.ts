/** No label on any page overlaps another, runs into another, or is clipped, also while a fault is active. */
import path from 'node:path';
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { docker } from '../support/docker.ts';
import { expectReadableLabels, labelDefects, watchCanvasText } from '../support/labels.ts';

const SIZES = [
  { width: 1280, height: 720 },
  { width: 1440, height: 900 },
];

/** Visits every page in the navigation rail, at both window sizes. */
async function expectAllPagesReadable(page: Page): Promise<void> {
  await watchCanvasText(page);
  const links = await page.getByRole('navigation', { name: 'Pages' }).locator('a[href^="#/"]').all();
  expect(links.length).toBeGreaterThan(5);
  for (const size of SIZES) {
    await page.setViewportSize(size);
    for (const link of links) {
      const name = await link.innerText();
      await expect(link, `${name} in the rail`).toBeInViewport({ ratio: 1 });
      await link.click();
      await expect(page.getByRole('main', { name })).toBeVisible();
      await expectReadableLabels(page, `${name} at ${size.width}×${size.height}`);
    }
  }
  await expect(page.getByTestId('fault-bar'), 'the fault is still active').toBeVisible();
}

test('the check finds each kind of defect, and accepts deliberate overlaps and clipping', async ({
  window: { page },
}) => {
  await watchCanvasText(page);
  const defectsOf = async (html: string, draw: [text: string, x: number][] = []): Promise<string[]> => {
    await page.evaluate(
      ([markup, texts]) => {
        document.getElementById('specimen')?.remove();
        const specimen = document.body.appendChild(document.createElement('div'));
        specimen.id = 'specimen';
        specimen.style.cssText = 'position: fixed; inset: 100px';
        // The Content Security Policy blocks style attributes, but not the style property.
        specimen.innerHTML = markup.replaceAll('style=', 'data-style=');
        for (const element of specimen.querySelectorAll<HTMLElement>('[data-style]'))
          element.style.cssText = element.dataset['style'] ?? '';
        for (const [text, x] of texts) specimen.querySelector('canvas')?.getContext('2d')?.fillText(text, x, 20);
      },
      [html, draw] as const,
    );
    return labelDefects(page, '#specimen');
  };
  const narrow = 'width: 40px; white-space: nowrap';
  try {
    expect(await defectsOf('<p>worker-1</p><p style="margin-top: -18px">12 ms</p>')).toEqual([
      'overlap: "worker-1" and "12 ms"',
    ]);
    expect(await defectsOf('<svg><text y="20">master</text><text x="9" y="22">3/s</text></svg>')).toEqual([
      'overlap: "master" and "3/s"',
    ]);
    expect(await defectsOf('<strong>shop</strong>running')).toEqual(['run together: "shop" and "running"']);
    expect(await defectsOf(`<p style="${narrow}; overflow: hidden">datanode-1</p>`)).toEqual([
      'clipped: "datanode-1" by p',
    ]);
    expect(await defectsOf(`<p style="${narrow}; border: 1px solid">datanode-1</p>`)).toEqual([
      'clipped: "datanode-1" by p',
    ]);
    const onCanvas = await defectsOf('<canvas width="100" height="40"></canvas>', [
      ['10 ms', 0],
      ['20 ms', 8],
      ['09:30:00', 80],
    ]);
    expect(onCanvas).toEqual(['overlap: "10 ms" and "20 ms"', 'clipped: "09:30:00" by canvas']);

    const deliberate = `<p><strong>shop</strong> running</p>
      <p style="${narrow}; overflow: hidden; text-overflow: ellipsis">datanode-1</p>
      <p style="${narrow}; overflow: auto">datanode-2</p>
      <p>covered</p><p role="menu" style="margin-top: -20px">Kill</p>
      <p class="visually-hidden">for screen readers</p>`;
    expect(await defectsOf(deliberate)).toEqual([]);
  } finally {
    await page.evaluate(() => document.getElementById('specimen')?.remove());
  }
});

test('every page of a cluster is readable under load, with a dead node and a fault', async ({ own, openWindow }) => {
  test.slow();
  const { panel, api } = await own.start({ args: ['--name', 'lab'] });
  const window = await openWindow(panel);
  const { page } = window;
  await window.expectRunning();
  await window.record.put('greeting', 'hello');
  await api.calculate('1 + 2');
  await window.open('Weather');
  await page.getByText('Demo data', { exact: true }).click();
  await page.getByPlaceholder(/^City/).fill('Paris');
  await page.getByRole('button', { name: 'Look up' }).click();
  await window.open('Load');
  await page.getByRole('form', { name: 'Setup' }).getByRole('button', { name: 'Start' }).click();
  await expect(page.getByRole('progressbar', { name: 'Test progress' })).toBeVisible();
  await panel.run('kill', 'datanode-1');
  await panel.run('fault', 'delay', 'master', 'worker-1', '--by', '200ms', '--for', '10m');
  await expectAllPagesReadable(page);

  await window.open('Topology');
  await window.stop(null);
  for (const size of SIZES) {
    await page.setViewportSize(size);
    await expectReadableLabels(page, `the start page at ${size.width}×${size.height}`);
  }
});

test('every page of a Compose project is readable with a fault @docker', async ({ own, openWindow }) => {
  test.slow();
  const project = path.basename(own.home).toLowerCase();
  const panel = await own.serve({
    args: ['--workers', '0', '--datanodes', '0'],
    env: { COMPOSE_PROJECT_NAME: project },
  });
  await panel.ready;
  try {
    await panel.run('open', path.resolve(import.meta.dirname, '../../examples/shop'));
    const { page } = await openWindow(panel);
    await expect(page.getByTestId('edge-api-store')).toHaveAttribute('data-flowing', 'true');
    await panel.run('fault', 'delay', 'api', 'store', '--by', '200ms', '--for', '10m');
    await expectAllPagesReadable(page);
  } finally {
    await panel.terminate();
    await docker('compose', '--project-name', project, 'down');
  }
});
