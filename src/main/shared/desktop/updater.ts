/**
 * Checks for updates and notifies the user; downloading and installing need their consent. Only signed release packages
 * have an update feed; elsewhere the updater does nothing.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { app } from 'electron';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { UpdateState } from '#contract/contract.ts';
import { isWorthOffering, readUpdateSettings } from './update-choice.ts';

const CHECK_EVERY_MS = 24 * 3_600_000;
/**
 * The update feed's configuration file. Only packages built with a `publish` entry contain it (see
 * build/electron-builder.mjs).
 */
const SOURCE_FILE = 'app-update.yml';

export type UpdaterPorts = {
  current: string;
  settings(): Promise<Record<string, unknown>>;
  /** Announces an available update. Called once per version. */
  notify(version: string): void;
  onFailure(error: unknown): void;
};

export type Updater = ReturnType<typeof createUpdater>;

const NO_UPDATES: UpdateState = { possible: false, available: null };

export function createUpdater(ports: UpdaterPorts) {
  const hasUpdateFeed = app.isPackaged && existsSync(path.join(process.resourcesPath, SOURCE_FILE));
  if (!hasUpdateFeed)
    return { checkDaily() {}, check: async () => NO_UPDATES, install: async () => null, finish: () => false };
  let notifiedVersion: string | null = null;
  let installer: { quitAndInstall(): void } | null = null;
  const checkFeed = async (): Promise<string | null> => {
    // Import electron-updater lazily, because it calls many Electron APIs as soon as it is loaded.
    const { autoUpdater } = (await import('electron-updater')).default;
    autoUpdater.autoDownload = false;
    autoUpdater.autoInstallOnAppQuit = false;
    const result = await autoUpdater.checkForUpdates();
    return result?.isUpdateAvailable ? result.updateInfo.version : null;
  };
  const checkInBackground = async (): Promise<void> => {
    const settings = readUpdateSettings(await ports.settings());
    if (settings.mode === 'off') return;
    const offered = await checkFeed();
    if (offered === null || offered === notifiedVersion || !isWorthOffering(settings, ports.current, offered)) return;
    notifiedVersion = offered;
    ports.notify(offered);
  };
  const runCheck = () => {
    checkInBackground().catch(ports.onFailure);
  };
  return {
    /** Checks now and then once a day, unless the user has turned checks off. */
    checkDaily() {
      setInterval(runCheck, CHECK_EVERY_MS).unref();
      runCheck();
    },
    /** Checks now at the user's request, regardless of the settings. */
    check: async (): Promise<UpdateState> => ({ possible: true, available: await checkFeed() }),
    /** Downloads the version that was found and requests a quit; `finish` installs it. */
    async install() {
      const { autoUpdater } = (await import('electron-updater')).default;
      await autoUpdater.downloadUpdate().catch((cause: unknown) => {
        throw new OrreryError('update-failed', { reason: messageOf(cause) });
      });
      installer = autoUpdater;
      // Quit as the menu does, so that the user is asked what to do with the cluster.
      app.quit();
      return null;
    },
    /**
     * Starts the pending installer, which quits and relaunches the application. Returns false if no installer is
     * pending. Call this only after shutdown, because Windows cannot replace a running program.
     */
    finish() {
      installer?.quitAndInstall();
      return installer !== null;
    },
  };
}
