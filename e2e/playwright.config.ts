import { defineConfig } from '@playwright/test';
import { TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from '../scripts/test/timeouts.ts';
import { ENGINE, type HostKind } from './support/hosts.ts';

/** Tests of the Electron stub itself. */
const STAND_IN = 'stand-in*.spec.ts';
/** Tests of a package; they start it themselves. */
const INSTALLED = 'packaging/*.spec.ts';
const DESKTOP = 'desktop.spec.ts';
/** Writes the screenshots of the guide, on request. */
const SCREENSHOTS = process.env['ORRERY_WRITE_SCREENSHOT'] ? [] : ['screenshot.spec.ts'];
/** Startup and shutdown belong to the desktop shell, so these are not repeated in a browser. */
const SHELL = ['past.spec.ts', 'stop.spec.ts'];

/** These need the web server's sign-in or socket, which the desktop's window does not use. */
const IN_A_BROWSER = ['network-changed.spec.ts', 'double-click.spec.ts'];

/**
 * End-to-end tests. One at a time, because each runs a real cluster. No retries: a flaky test is a bug.
 */
export default defineConfig<object, { hostKind: HostKind }>({
  testDir: '.',
  outputDir: '../test-results/journeys',
  // Node strips the types itself, six times as fast as Playwright compiles the source that the tests import.
  build: { external: ['**/*.ts'] },
  fullyParallel: false,
  workers: 1,
  retries: 0,
  forbidOnly: true,
  // Tests that need Docker carry this tag; all others run on either engine.
  ...(ENGINE === 'docker' ? {} : { grepInvert: /@docker/ }),
  timeout: TEST_TIMEOUT_MS,
  expect: { timeout: WAIT_TIMEOUT_MS, toPass: { timeout: WAIT_TIMEOUT_MS } },
  use: {
    actionTimeout: WAIT_TIMEOUT_MS,
    navigationTimeout: WAIT_TIMEOUT_MS,
    viewport: { width: 1440, height: 900 },
    // Without a graphics card, animations cost processor time. The test of motion enables them.
    contextOptions: { reducedMotion: 'reduce' },
    launchOptions: {
      executablePath: process.env['ORRERY_CHROMIUM'] || '/usr/bin/chromium-headless-shell',
      args: [
        '--disable-background-networking',
        '--disable-component-update',
        '--disable-sync',
        '--no-first-run',
        // In these tests, the optimizing compilers cost more processor time than they save.
        '--js-flags=--no-turbofan --no-maglev',
      ],
    },
    screenshot: 'only-on-failure',
  },
  projects: [
    { name: 'web', testMatch: '*.spec.ts', testIgnore: [STAND_IN, INSTALLED, DESKTOP, ...SHELL, ...SCREENSHOTS] },
    {
      name: 'electron-stub',
      testMatch: [STAND_IN, DESKTOP, ...SHELL],
      // Machines that test the desktop may have no browser for Playwright, so no fixture may launch one.
      use: { hostKind: 'electron-stub', launchOptions: { executablePath: 'desktop-tests-need-no-browser' } },
    },
    {
      name: 'electron',
      testMatch: '*.spec.ts',
      testIgnore: [STAND_IN, INSTALLED, ...IN_A_BROWSER, ...SCREENSHOTS],
      use: { hostKind: 'electron' },
    },
    { name: 'installed', testMatch: process.env['ORRERY_INSTALLED'] ? 'installed.spec.ts' : INSTALLED },
  ],
});
