/** Starts a panel in each kind of host: a browser, the Electron stub or Electron. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { _electron, type BrowserContext, type ElectronApplication, type Page } from '@playwright/test';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

/** The window's host: a browser, the Electron stub (electron-stub/), or Electron. */
export type HostKind = 'web' | 'electron-stub' | 'electron';

/** Engine of the nodes. Tests that do not need Docker can run on processes. */
export const ENGINE = process.env['ORRERY_JOURNEY_ENGINE'] ?? 'docker';

export type Started = {
  child: ChildProcess;
  /** The URL of the panel's web server. */
  url: string;
  /** Resolves when the panel reports the cluster ready; rejects if it exits first. */
  ready: Promise<void>;
  application: ElectronApplication | null;
};

/** The desktop applications, by the context of their windows. */
export const applications = new WeakMap<BrowserContext, ElectronApplication>();

const ROOT = path.resolve(import.meta.dirname, '../..');
export const COMMAND = path.join(ROOT, 'scripts/orrery.mjs');
export const STAND_IN = path.resolve(import.meta.dirname, '../electron-stub/runtime');

export async function startWeb(args: string[], env: NodeJS.ProcessEnv): Promise<Started> {
  const all = [COMMAND, 'serve', '--port', '0', ...args];
  const child = spawn(process.execPath, all, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  const ready = saysReady(child);
  return orKilled(child, async () => {
    const [url] = (await Promise.race([
      once(createInterface(child.stdout), 'line'),
      ready.then(() => Promise.reject(new Error('the panel said that it is ready before it said where'))),
    ])) as [string];
    return { child, url, ready, application: null };
  });
}

/** Kills the panel if it cannot be reached: no caller has a handle to clean it up. */
async function orKilled(child: ChildProcess, reach: () => Promise<Started>): Promise<Started> {
  try {
    return await reach();
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
}

/** Starts the built application; `folder` is the repository, or what was unpacked of a package. */
export async function startElectron(
  host: Exclude<HostKind, 'web'>,
  args: string[],
  env: NodeJS.ProcessEnv,
  folder = ROOT,
): Promise<Started> {
  // Playwright gets Electron's path from the npm package, which reads this variable.
  if (host === 'electron-stub') process.env['ELECTRON_OVERRIDE_DIST_PATH'] = STAND_IN;
  // The stub is headless; real Electron needs a display.
  const screen = host === 'electron-stub' ? { DISPLAY: ':0' } : {};
  const application = await _electron.launch({
    args: [folder, ...args],
    // Playwright hides its `--no-sandbox` from the application, which then cannot pass it on to a watchdog.
    env: { ...screen, ELECTRON_DISABLE_SANDBOX: '1', ...(env as Record<string, string>) },
  });
  applications.set(application.context(), application);
  // Playwright's configuration does not apply to these windows.
  application.context().setDefaultTimeout(WAIT_TIMEOUT_MS);
  // Without a GPU, animations cost CPU time.
  const still = (page: Page): void => void page.emulateMedia({ reducedMotion: 'reduce' }).catch(() => undefined);
  application.on('window', still);
  application.windows().forEach(still);
  const child = application.process();
  const ready = saysReady(child);
  return orKilled(child, async () => {
    // The panel writes panel.json before it opens its first window.
    await Promise.race([application.firstWindow(), ready]);
    const file = path.join(env['ORRERY_HOME'] ?? '', 'panel.json');
    const { url } = JSON.parse(readFileSync(file, 'utf8')) as { url: string };
    return { child, url, ready, application };
  });
}

function saysReady(child: ChildProcess): Promise<void> {
  const said: string[] = [];
  const ready = new Promise<void>((resolve, reject) => {
    if (child.stderr)
      createInterface(child.stderr).on('line', (line) => {
        said.push(line);
        if (line === 'the cluster is ready') resolve();
        // On the desktop, the panel does not exit after a failed start; its window stays open to show the error.
        if (line.startsWith('the cluster did not start')) reject(new Error(line));
      });
    child.once('exit', (code) => reject(new Error(`the panel ended with ${code}: ${said.join(' | ')}`)));
  });
  // Avoids an unhandled rejection if no caller awaits `ready`.
  ready.catch(() => {});
  return ready;
}
