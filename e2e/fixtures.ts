/**
 * Fixtures for the end-to-end tests. The tests of one Playwright worker share a panel with a real cluster. Tests that
 * stop or break their cluster get their own panels. A window can be opened on either.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {
  test as base,
  expect,
  type Browser,
  type BrowserContext,
  type ElectronApplication,
  type Page,
  type TestInfo,
} from '@playwright/test';
import { shareCache } from '#main/shared/engine/shared-cache.testing.ts';
import { OrreryWindow } from './pages/orrery-window.ts';
import { ClusterApi } from './support/cluster-api.ts';
import { logsOf } from './support/docker.ts';
import { ENGINE, type HostKind } from './support/hosts.ts';
import { Panel, expectNothingLeft, sweep, type ClusterReport, type PanelOptions } from './support/panel.ts';
import { TEST_TIMEOUT_MS } from '../scripts/test/timeouts.ts';

export { expect } from '@playwright/test';
export const VIEWPORT = { width: 1440, height: 900 };

type Window = {
  page: Page;
  context: BrowserContext;
  clipboard(): Promise<string>;
  /** The application's first window; closing it quits the application. */
  isLast: boolean;
};

/** Marks the first-run tour as seen, which also keeps demo traffic off. Tests that need either start it explicitly. */
const markTourSeen = () => {
  // A desktop window's initial blank page and the browser's error page have no storage.
  if (location.origin !== 'null') localStorage.setItem('orrery.tour', 'seen');
};

/** Chromium's error for a request that it aborts when Docker creates a network; the page reloads the file. */
const NETWORK_CHANGED = /net::ERR_(?:NETWORK_CHANGED|INTERNET_DISCONNECTED)/;

/** Null while the page is loading, or is about to reload itself because a file is missing. */
function loadState(): 'aborted' | 'whole' | null {
  if (document.readyState !== 'complete') return null;
  if (location.protocol === 'chrome-error:') return 'aborted';
  return sessionStorage.getItem('orrery.reloads') === null ? 'whole' : null;
}

/**
 * Navigates until the page has all of its files. Chromium aborts loads while Docker creates a network, the page's own
 * reloads too, and does not leave its error page by itself when headless.
 */
export async function navigate(page: Page, go: () => Promise<unknown>): Promise<void> {
  // The error page is shown only after `go` has failed, and would interrupt an early retry.
  const shown = new Promise((resolve) => page.once('domcontentloaded', resolve));
  await go().catch((error: unknown) => (NETWORK_CHANGED.test(String(error)) ? shown : Promise.reject(error)));
  const state = await page.waitForFunction(loadState, undefined, { polling: 50 });
  if ((await state.jsonValue()) === 'aborted') await navigate(page, go);
}

const clipboardOf = (page: Page) => () => page.evaluate(() => navigator.clipboard.readText());

async function openAnother(application: ElectronApplication): Promise<Page> {
  const [page] = await Promise.all([
    application.waitForEvent('window'),
    application.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('new-window')?.click()),
  ]);
  return page;
}

/** Dismisses the tour in an open window, where it may already have started. */
async function skipTour(page: Page): Promise<void> {
  // Wait until the window has left its initial blank page, whose storage does not persist.
  await page.waitForURL((url) => url.protocol !== 'about:');
  await page.evaluate(markTourSeen);
  const tour = page.getByTestId('tour');
  if (!(await tour.isVisible())) return;
  await tour.getByRole('button', { name: 'Skip the tour' }).click();
  // Demo traffic starts with the tour. Tests count requests, so they need a quiet cluster.
  const demo = page.getByTestId('demo-traffic');
  if (await demo.isVisible()) await page.getByRole('button', { name: 'Pause demo traffic' }).click();
}

/** Opens a window as a user would: in the browser at the panel's URL, or from the application's menu. */
async function showWindow(browser: BrowserContext | null, panel: Panel): Promise<Window> {
  const { application } = panel;
  const first = panel.takeFirstWindow();
  await (application?.context() ?? browser)?.addInitScript(markTourSeen);
  if (application === null) {
    if (browser === null) throw new Error('only tests of the web host have a browser');
    await browser.grantPermissions(['clipboard-read', 'clipboard-write']);
    const page = await browser.newPage();
    await navigate(page, async () => page.goto(await panel.link()));
    return { page, context: browser, clipboard: clipboardOf(page), isLast: false };
  }
  const page = first ?? (await openAnother(application));
  if (first) await skipTour(first);
  await page.setViewportSize(VIEWPORT);
  const clipboard = () => application.evaluate((electron) => electron.clipboard.readText());
  return { page, context: application.context(), clipboard, isLast: first !== null };
}

/** Storage keys that survive between tests: the session key, and whether the tour was seen. */
const REMEMBERED = ['orrery.key', 'orrery.tour'];

/**
 * Resets a reused tab: closes whatever is open and shows the first page. Reloads only if a test changed the window's
 * storage.
 */
async function showAgain(page: Page): Promise<OrreryWindow> {
  await page.emulateMedia({ colorScheme: null, reducedMotion: 'reduce' });
  const window = new OrreryWindow(page, clipboardOf(page));
  const chosen = await page.evaluate((remembered) => {
    const names = Object.keys(localStorage).filter((name) => !remembered.includes(name));
    for (const name of names) localStorage.removeItem(name);
    return names.length > 0;
  }, REMEMBERED);
  await page.setViewportSize(VIEWPORT);
  // Computed once: during a retry the browser is on its error page.
  const start = new URL('/', page.url()).href;
  if (chosen) await navigate(page, () => page.goto(start));
  await window.expectDrawn();
  await window.closeAll();
  await window.open('Topology');
  return window;
}

export type RunningCluster = { panel: Panel; report: ClusterReport; api: ClusterApi };

/** Panels that belong to one test. They share one data folder. */
export type OwnPanels = {
  readonly home: string;
  /** Does not wait for the cluster. */
  serve(options?: Omit<PanelOptions, 'home'>): Promise<Panel>;
  /** Waits until the cluster is ready on Docker. */
  start(options?: Omit<PanelOptions, 'home'>): Promise<RunningCluster>;
};

type Tab = {
  page: Page;
  complaints: string[];
  /** Replaces the tab, to discard the routes that a test has installed on it. */
  renew(): Promise<void>;
};
type TestFixtures = {
  /** A window on the shared cluster. */
  window: OrreryWindow;
  openWindow(panel: Panel): Promise<OrreryWindow>;
  own: OwnPanels;
};
type WorkerFixtures = {
  hostKind: HostKind;
  /** Null on the desktop: Playwright's own `browser` fixture would need an installed Chromium there too. */
  webBrowser: Browser | null;
  shared: RunningCluster;
  /** The browser's tab on the shared cluster; null on the desktop. */
  tab: Tab | null;
};

/** The clusters that this Playwright worker has started, including stopped ones. */
const reports: ClusterReport[] = [];

async function running(panel: Panel): Promise<RunningCluster> {
  const report = await panel.readyOnDocker();
  reports.push(report);
  return { panel, report, api: new ClusterApi(report) };
}

/** A fixed size on every machine: nine nodes including master and headnode, which is the default of `expectRunning`. */
const SHARED_SIZE = ['--workers', '3', '--datanodes', '4'];

/** Attaches the nodes' logs to a failed test. */
async function attachLogs(testInfo: TestInfo): Promise<void> {
  for (const { cluster } of reports) {
    const logs = await logsOf(cluster);
    if (logs === '') continue;
    const file = testInfo.outputPath(`${cluster}.log`);
    writeFileSync(file, logs);
    await testInfo.attach(`logs of ${cluster}`, { path: file });
  }
}

/** SIGTERM, then exit code 0 and nothing left. */
async function endCleanly({ panel, report }: RunningCluster): Promise<void> {
  expect(await panel.terminate(), 'exit code after SIGTERM').toBe(0);
  await expectNothingLeft(panel, report);
}

/** The only console errors allowed: tests stop panels whose window is still open. */
const PANEL_GONE =
  /^(WebSocket connection to 'ws:\/\/127\.0\.0\.1:\d+\/bridge' failed|Failed to load resource: net::ERR_CONNECTION_REFUSED)/;

function collectComplaints(context: BrowserContext, complaints: string[]): void {
  context.on('weberror', (event) => complaints.push(String(event.error().stack)));
  context.on('console', (message) => {
    if (message.type() !== 'error') return;
    if (!PANEL_GONE.test(message.text()) && !NETWORK_CHANGED.test(message.text())) complaints.push(message.text());
  });
}

export const test = base.extend<TestFixtures, WorkerFixtures>({
  hostKind: ['web', { scope: 'worker', option: true }],

  webBrowser: [
    async ({ hostKind, playwright, launchOptions }, use) => {
      const browser = hostKind === 'web' ? await playwright.chromium.launch(launchOptions) : null;
      await use(browser);
      await browser?.close();
    },
    { scope: 'worker' },
  ],

  shared: [
    async ({ hostKind }, use) => {
      const panel = await Panel.serve(hostKind, { args: SHARED_SIZE });
      // Keep it open: closing the last window shows the quit confirmation.
      const first = panel.takeFirstWindow();
      try {
        if (first) await skipTour(first);
        const cluster = await running(panel);
        await use(cluster);
        await endCleanly(cluster);
      } finally {
        await sweep(panel.home, [panel]);
      }
    },
    { scope: 'worker', timeout: TEST_TIMEOUT_MS },
  ],

  tab: [
    async ({ webBrowser: browser, shared: { panel } }, use) => {
      if (browser === null) return use(null);
      const context = await browser.newContext({ viewport: VIEWPORT, reducedMotion: 'reduce' });
      const complaints: string[] = [];
      collectComplaints(context, complaints);
      const { page } = await showWindow(context, panel);
      const renew = async (): Promise<void> => {
        await tab.page.close();
        tab.page = (await showWindow(context, panel)).page;
      };
      const tab: Tab = { page, complaints, renew };
      await use(tab);
      await context.close();
    },
    { scope: 'worker' },
  ],

  openWindow: async ({ webBrowser }, use) => {
    const browser = (await webBrowser?.newContext()) ?? null;
    const complaints: string[] = [];
    const pages: { page: Page; panel: Panel }[] = [];
    const heard = new Set<BrowserContext>();
    await use(async (panel) => {
      const { page, context, clipboard, isLast } = await showWindow(browser, panel);
      if (!heard.has(context)) collectComplaints(context, complaints);
      heard.add(context);
      if (panel.application && !isLast) pages.push({ page, panel });
      const window = new OrreryWindow(page, clipboard);
      await window.expectDrawn();
      return window;
    });
    for (const { page } of pages.filter((opened) => opened.panel.alive && !opened.page.isClosed())) {
      // Desktop windows share their storage; the next test must start with none.
      await page.evaluate(() => localStorage.clear());
      await page.close();
    }
    await browser?.close();
    expect(complaints, 'complaints in the browser').toEqual([]);
  },

  window: async ({ openWindow, shared, tab }, use) => {
    const window = tab ? await showAgain(tab.page) : await openWindow(shared.panel);
    await window.expectRunning();
    await use(window);
    expect(tab?.complaints.splice(0) ?? [], 'complaints in the browser').toEqual([]);
  },

  own: [
    async ({ hostKind }, use, testInfo) => {
      const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-journey-'));
      if (ENGINE === 'docker') shareCache(home);
      const panels: Panel[] = [];
      const clusters: RunningCluster[] = [];
      const serve: OwnPanels['serve'] = async (options = {}) => {
        const panel = await Panel.serve(hostKind, { ...options, home });
        panels.push(panel);
        return panel;
      };
      const start: OwnPanels['start'] = async (options = {}) => {
        const cluster = await running(await serve(options));
        clusters.push(cluster);
        return cluster;
      };
      try {
        await use({ home, serve, start });
        if (testInfo.status !== testInfo.expectedStatus) await attachLogs(testInfo);
        const last = clusters.at(-1);
        if (last?.panel.alive) await endCleanly(last);
      } finally {
        await sweep(home, panels);
      }
    },
    { auto: true },
  ],
});
