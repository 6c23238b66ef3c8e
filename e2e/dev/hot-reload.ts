/**
 * Runs `npm run dev` without Electron in the project folder given as argument, edits its sources, and checks in Chromium
 * that the edits appear without a page load. Started by hot-reload.process.test.ts.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { chromium, expect as baseExpect } from '@playwright/test';
import { TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from '../../scripts/test/timeouts.ts';

const expect = baseExpect.configure({ timeout: WAIT_TIMEOUT_MS });
const [, , project = ''] = process.argv;
const sources = path.join(project, 'src/renderer/src');

const browser = await chromium.launch({
  executablePath: process.env['ORRERY_CHROMIUM'] || '/usr/bin/chromium-headless-shell',
});
const dev = spawn(
  'npm',
  ['run', '--silent', 'dev', '--', '--engine', 'process', '--workers', '1', '--datanodes', '1'],
  {
    cwd: project,
    env: { ...process.env, ORRERY_HOME: path.join(project, 'home'), DISPLAY: '', WAYLAND_DISPLAY: '' },
    stdio: ['ignore', 'pipe', 'inherit'],
  },
);
const closed = once(dev, 'close');
try {
  const [link] = (await Promise.race([once(createInterface(dev.stdout), 'line'), closed])) as [string];
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  await page.goto(link, { timeout: TEST_TIMEOUT_MS / 2 });
  await expect(page.getByRole('banner', { name: 'Cluster' })).toContainText('4/4 ready');
  await page.evaluate(() => (document.body.dataset['loaded'] = 'once'));

  const component = path.join(sources, 'app/frame/Rail.tsx');
  writeFileSync(component, readFileSync(component, 'utf8').replace('<nav ', '<nav data-testid="edited" '));
  await expect(page.getByTestId('edited')).toBeVisible();
  appendFileSync(path.join(sources, 'shared/theme/tokens.css'), 'body { --edited: yes; }\n');
  await expect(page.locator('body')).toHaveCSS('--edited', 'yes');
  await expect(page.locator('body')).toHaveAttribute('data-loaded', 'once');
  console.log('updated in place');
} finally {
  await browser.close();
  dev.kill('SIGTERM');
  await closed;
}
