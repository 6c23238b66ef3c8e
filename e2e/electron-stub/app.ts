/** Stub of `app`: startup, the single-instance lock and the quit sequence. */
import { EventEmitter } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, watch, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Chromium } from './chromium.ts';
import { imitate } from './imitate.ts';
import { pages } from './web-contents.ts';
import { allClosed, destroyAllWindows } from './window.ts';

type PathName = Parameters<Electron.App['getPath']>[0];
const ready = Promise.withResolvers<void>();
const switches: string[] = [];
const folders = new Map<string, string>();
const profile = mkdtempSync(path.join(os.tmpdir(), 'electron-stub-'));

class AppImitation extends EventEmitter {
  isPackaged = process.resourcesPath !== undefined;
  name = 'Orrery';
  commandLine = imitate<Electron.CommandLine>('commandLine', {
    appendSwitch: (name: string, value = '') => void switches.push(value === '' ? `--${name}` : `--${name}=${value}`),
  });
  #folder = '';
  #version = '';
  #ready = false;
  #quitting = false;
  #lock: string | null = null;

  isReady(): boolean {
    return this.#ready;
  }

  whenReady(): Promise<void> {
    return ready.promise;
  }

  getName(): string {
    return this.name;
  }

  getVersion(): string {
    return this.#version;
  }

  getAppPath(): string {
    return this.#folder;
  }

  getPath(name: PathName): string {
    return folders.get(name) ?? path.join(profile, name);
  }

  setPath(name: PathName, folder: string): void {
    folders.set(name, folder);
  }

  getLocale(): string {
    return 'en-GB';
  }

  setAsDefaultProtocolClient(): boolean {
    return true;
  }

  /** The first process on a profile gets the lock; later ones forward their arguments to it. */
  requestSingleInstanceLock(): boolean {
    const folder = this.getPath('userData');
    mkdirSync(folder, { recursive: true });
    const lock = path.join(folder, 'stub.lock');
    if (this.#takeLock(lock)) {
      const tell = (): void => {
        for (const name of readdirSync(folder).filter((file) => /^stub-second-\d+\.json$/.test(file))) {
          const { argv, cwd } = JSON.parse(readFileSync(path.join(folder, name), 'utf8')) as {
            argv: string[];
            cwd: string;
          };
          rmSync(path.join(folder, name));
          this.emit('second-instance', {}, argv, cwd, null);
        }
      };
      watch(folder, tell).unref();
      return true;
    }
    const said = path.join(folder, `stub-second-${process.pid}`);
    writeFileSync(said, JSON.stringify({ argv: process.argv, cwd: process.cwd() }));
    // Rename, so that the watcher never sees a partial file.
    renameSync(said, `${said}.json`);
    return false;
  }

  #takeLock(lock: string): boolean {
    try {
      process.kill(Number(readFileSync(lock, 'utf8')), 0);
      return false;
    } catch {
      writeFileSync(lock, String(process.pid));
      this.#lock = lock;
      return true;
    }
  }

  quit(): void {
    let prevented = false;
    this.emit('before-quit', { preventDefault: () => (prevented = true) });
    if (prevented || this.#quitting) return;
    this.#quitting = true;
    destroyAllWindows();
    this.emit('will-quit', { preventDefault: () => {} });
    this.exit(0);
  }

  exit(code = 0): void {
    this.#quitting = true;
    destroyAllWindows();
    this.emit('quit', {}, code);
    pages.chromium?.end();
    if (this.#lock !== null) rmSync(this.#lock, { force: true });
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    process.exit(code);
  }

  /** Takes over the signals. A signal's first listener takes it back; one that listened before has lost it for good. */
  #takeSignals(): void {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
      const quit = (): void => {
        // As in Electron, this handler works once, and `process.emit` does not reach it afterwards.
        process.removeAllListeners(signal);
        this.quit();
      };
      const wasHandled = process.listenerCount(signal) > 0;
      process.removeAllListeners(signal).on(signal, quit);
      if (wasHandled) continue;
      process.on('newListener', (event: string) => {
        if (event === signal) queueMicrotask(() => process.off(signal, quit));
      });
    }
  }

  /** Loads the application, starts Chromium with the requested switches, then emits `ready`. */
  async launch(folder: string, version: string, main: () => Promise<unknown>): Promise<void> {
    this.#folder = folder;
    this.#version = version;
    pages.created = (contents) => this.emit('web-contents-created', {}, contents);
    allClosed.on('closed', () => {
      if (this.#quitting) return;
      if (this.listenerCount('window-all-closed') > 0) this.emit('window-all-closed');
      else this.quit();
    });
    await main();
    this.#takeSignals();
    const executable = process.env['ORRERY_CHROMIUM'] || '/usr/bin/chromium-headless-shell';
    pages.chromium = new Chromium(executable, [
      ...switches,
      '--no-sandbox',
      // Without a graphics card, animations cost processor time.
      '--force-prefers-reduced-motion',
      `--user-data-dir=${profile}/chromium`,
    ]);
    // Electron quits when a debugger closes the browser.
    pages.chromium.once('exit', () => this.quit());
    await pages.chromium.send('Target.setDiscoverTargets', { discover: true });
    await pages.chromium.send('Browser.grantPermissions', {
      permissions: ['clipboardReadWrite', 'clipboardSanitizedWrite'],
    });
    this.#ready = true;
    this.emit('ready', {}, {});
    ready.resolve();
  }
}

const imitation = new AppImitation();
export const app = imitate<Electron.App>('app', imitation as object);
export const launch = imitation.launch.bind(imitation);
