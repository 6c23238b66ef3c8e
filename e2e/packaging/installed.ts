/**
 * Starts an installed Orrery and connects to its window. A release has no inspector for its main process, so the tests
 * reach only what a user reaches.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { extractAll } from '@electron/asar';
import { test as base, chromium, expect } from '@playwright/test';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import { TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { OrreryWindow } from '../pages/orrery-window.ts';
import { STAND_IN } from '../support/hosts.ts';
import { sweep } from '../support/panel.ts';
import { makeStubRuntime } from './stub-runtime.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

export type Running = {
  /** Resolves with the exit code. */
  exited: Promise<number | null>;
  /** The lines of stderr so far. */
  errors: string[];
  signal(name: NodeJS.Signals): void;
};

export type Launched = Running & {
  window: OrreryWindow;
  /** Runs `steps`, but fails at once if the window reports an error or the application exits. */
  guard(steps: () => Promise<void>): Promise<void>;
  /** Quits as the menu does, and expects exit code 0. */
  quit(): Promise<void>;
};

export class Installation {
  readonly folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-installed-'));
  readonly home = path.join(this.folder, 'home');
  /** The package's resources, with its archive extracted to a folder of the same name. Only the stand-in uses them. */
  readonly resources = path.join(this.folder, 'resources');
  readonly #running: Running[] = [];
  readonly #executable: string | undefined;

  constructor(executable: string | undefined) {
    this.#executable = executable;
  }

  start(args: string[], env: Record<string, string> = {}): Running {
    const onStandIn = this.#executable === undefined && { ELECTRON_STUB_RESOURCES: this.resources, DISPLAY: ':0' };
    const child = spawn(this.#executable ?? path.join(STAND_IN, 'electron'), args, {
      env: { ...process.env, ORRERY_HOME: this.home, ORRERY_PORTS: POOL_PORTS, ...onStandIn, ...env },
      cwd: this.folder,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    const errors: string[] = [];
    createInterface(child.stderr).on('line', (line) => errors.push(line));
    const exited = once(child, 'exit').then(([code]) => code as number | null);
    const running = { exited, errors, signal: (name: NodeJS.Signals) => void child.kill(name) };
    this.#running.push(running);
    return running;
  }

  async launch(args: string[], env: Record<string, string> = {}): Promise<Launched> {
    const running = this.start(['--remote-debugging-port=0', ...args], env);
    const failure = Promise.withResolvers<never>();
    const guard = <T>(steps: () => Promise<T>): Promise<T> => Promise.race([steps(), failure.promise]);
    const fail = (reason: string): void => failure.reject(new Error(`${reason}\n${running.errors.join('\n')}`));
    running.exited.then((code) => fail(`Orrery exited with ${code}`), failure.reject);
    const address = (): string | undefined => /^DevTools listening on (\S+)/m.exec(running.errors.join('\n'))?.[1];
    await guard(() => expect.poll(address).toBeDefined());
    // The application may be exiting, and then its last words are the cause.
    const orExit = async (cause: unknown): Promise<never> => {
      running.signal('SIGTERM');
      throw new Error(`Orrery exited with ${await running.exited}\n${running.errors.join('\n')}`, { cause });
    };
    // Electron refuses Playwright's settings for downloads.
    const options = { noDefaults: this.#executable !== undefined };
    const browser = await chromium.connectOverCDP(address() ?? '', options).catch(orExit);
    const [context] = browser.contexts();
    if (context === undefined) throw new Error('the application has no session');
    context.setDefaultTimeout(WAIT_TIMEOUT_MS);
    const page = context.pages()[0] ?? (await context.waitForEvent('page').catch(orExit));
    page.on('pageerror', (error) => fail(String(error.stack)));
    const onMessage = (message: { type(): string; text(): string }): void => {
      if (message.type() === 'error') fail(message.text());
    };
    page.on('console', onMessage);
    (await page.consoleMessages()).forEach(onMessage);
    const window = new OrreryWindow(page, () => page.evaluate(() => navigator.clipboard.readText()));
    await guard(() => window.expectDrawn());
    const quit = async (): Promise<void> => {
      const session = await browser.newBrowserCDPSession();
      // The reply may be lost with the browser.
      session.send('Browser.close').catch(() => undefined);
      expect(await running.exited, running.errors.join('\n')).toBe(0);
    };
    return { ...running, window, guard, quit };
  }

  async remove(): Promise<void> {
    for (const running of this.#running) running.signal('SIGTERM');
    await Promise.all(this.#running.map(({ exited }) => exited));
    await sweep(this.home, []);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Packages Orrery in `folder`, and extracts its archive there, out of the reach of the clone's node_modules. */
async function extractPackage(folder: string): Promise<void> {
  makeStubRuntime(path.join(folder, 'runtime'));
  const env = { ...process.env, ELECTRON_DIST: path.join(folder, 'runtime'), ORRERY_BASE_LEVEL: '1' };
  const args = ['scripts/release/package.mjs', '--linux', 'dir', `-c.directories.output=${folder}`];
  await promisify(execFile)(process.execPath, args, { cwd: ROOT, env });
  const unpacked = process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`;
  extractAll(path.join(folder, unpacked, 'resources/app.asar'), path.join(folder, 'resources/app.asar'));
}

export const test = base.extend<
  { installation: Installation },
  { executable: string | undefined; packagedResources: string | null }
>({
  // That of a real installation. Without it, the package's archive runs on the stand-in for Electron.
  executable: [process.env['ORRERY_INSTALLED'], { scope: 'worker', option: true }],
  packagedResources: [
    async ({ executable }, use) => {
      if (executable !== undefined) return use(null);
      const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-package-'));
      try {
        await extractPackage(folder);
        await use(path.join(folder, 'resources'));
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    },
    { scope: 'worker', timeout: TEST_TIMEOUT_MS },
  ],
  installation: async ({ executable, packagedResources }, use) => {
    const installation = new Installation(executable);
    if (packagedResources !== null) cpSync(packagedResources, installation.resources, { recursive: true });
    await use(installation);
    await installation.remove();
  },
});
