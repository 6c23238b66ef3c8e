/**
 * Entry point and composition root of the desktop application. Depending on its arguments, the same executable also
 * runs as the command-line tool or as a fault's watchdog; the end of this file selects the mode.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { app, BrowserWindow, dialog, shell } from 'electron';
import { toOrreryError } from '#protocol/errors.ts';
import manifest from '../../package.json' with { type: 'json' };
import type { Client, ClusterOptions, Method } from '#contract/contract.ts';
import { generateName } from '#contract/names.ts';
import { pageOfRunningPanel } from './shared/bridge/links.ts';
import { publishPanel } from './shared/bridge/published-panel.ts';
import { homeFolder } from './shared/home.ts';
import { sizeForMachine, readClusterOptions } from './cluster/command-line/cluster-options.ts';
import { tryStartCluster } from './shared/command-line/hosted-panel.ts';
import { localClient } from './shared/command-line/panel-client.ts';
import { registerScheme, serveScheme, serveWindows } from './shared/desktop/app-scheme.ts';
import { watchCluster, type Watcher } from './shared/desktop/cluster-watch.ts';
import { LINK_SCHEME, readCommand, readLaunchTargets, watchdogCommand } from './shared/desktop/arguments.ts';
import { chooseFile } from './shared/desktop/choose-file.ts';
import { commandOffer } from './shared/desktop/command-offer.ts';
import { CrashReports } from './shared/desktop/crash-reports.ts';
import { showLastCrash, watchCrashes } from './shared/desktop/crashes.ts';
import { openGuide } from './shared/desktop/guide-window.ts';
import { setMenu } from './shared/desktop/menu.ts';
import { firstClusterOf, KEPT_AT_QUIT } from './shared/desktop/next-start.ts';
import { type Notice, noticeOf } from './shared/desktop/notices.ts';
import { notify } from './shared/desktop/notifications.ts';
import { followPreferences, type Preferences } from './shared/desktop/preferences.ts';
import { chooseQuit, createQuitSequence, type QuitIntent } from './shared/desktop/quit-choice.ts';
import { askQuit, askToCloseTabs } from './shared/desktop/quit-question.ts';
import { lentAddresses } from './shared/system/lent-ports.ts';
import { trayView } from './shared/desktop/tray-view.ts';
import { SaveOutcomes } from './shared/desktop/save-outcomes.ts';
import { createTray } from './shared/desktop/tray.ts';
import { createUpdater, type Updater } from './shared/desktop/updater.ts';
import { utilityProcesses } from './shared/desktop/utility-launcher.ts';
import {
  guardWindows,
  saveFrontWindowState,
  openWindow,
  showWindow,
  type WindowOptions,
} from './shared/desktop/window.ts';
import type { DesktopTranslate } from './shared/desktop/desktop-texts.ts';
import { WindowRequests } from './app/panel/window-requests.ts';
import { createPanel } from './app/panel/panel.ts';

const WATCHDOG = '--watchdog';
/** Must match the app ID in build/electron-builder.mjs. */
const APP_ID = 'dev.orrery.panel';
/** The cluster starts once the window is visible, or after this timeout. */
const WINDOW_LIMIT_MS = 5_000;
/** How long to wait for the update installer to terminate this process before exiting anyway. */
const INSTALLER_LIMIT_MS = 60_000;
const home = homeFolder(process.env, process.platform);
const rendererFolder = path.resolve(import.meta.dirname, '../renderer');
const icon = path.resolve(import.meta.dirname, '../../build/icons/32x32.png');
const windows: WindowOptions = {
  preload: path.resolve(import.meta.dirname, '../preload/index.cjs'),
  icon: path.resolve(import.meta.dirname, '../../build/icons/512x512.png'),
  stateFile: path.join(home, 'window.json'),
};
const hasSizeArguments = process.argv.some((argument) => /^--(workers|datanodes)\b/.test(argument));
const windowRequests = new WindowRequests();
const saves = new SaveOutcomes();
const crashes = new CrashReports(home);

const stderr = (text: string): void => void process.stderr.write(text);
// The launching terminal may be closed; a failed write must not crash the app.
process.stderr.on('error', () => undefined);
const onFault = (where: Method | 'start' | 'quit', error: unknown) => {
  stderr(`${where}: ${error instanceof Error ? error.stack : String(error)}\n`);
};

function fireAndForget(where: Method | 'start', action: Promise<unknown>): void {
  action.catch((error: unknown) => onFault(where, error));
}

/** Opens the link or recording in the launch arguments. */
function openLaunchTargets(args: readonly string[], folder: string): void {
  const { link, recording } = readLaunchTargets(args, folder);
  if (link !== null) windowRequests.send(link);
  if (recording === null) return;
  try {
    windowRequests.send({
      show: 'recording',
      name: path.basename(recording),
      file: readFileSync(recording).toString('base64'),
    });
  } catch (error) {
    dialog.showErrorBox('Orrery', `${recording}: ${toOrreryError(error).message}`);
  }
}

function showMenu({ translate, onLanguage, handlers }: Preferences): void {
  const openRecording = async (): Promise<void> => {
    const file = await chooseFile('recording', translate, handlers);
    if (file !== null) openLaunchTargets([file], '/');
  };
  const install = commandOffer(translate);
  const menuActions = {
    newWindow: () => openWindow(windows),
    openProject: () => windowRequests.send({ show: 'project', path: '' }),
    openRecording: () => fireAndForget('start', openRecording()),
    guide: () => fireAndForget('start', openGuide()),
    crashReports: () => fireAndForget('start', shell.openPath(crashes.folder)),
    installCommand: install && (() => fireAndForget('start', install())),
  };
  const show = (): void => setMenu(menuActions, translate);
  show();
  onLanguage(show);
}

async function start(): Promise<void> {
  const requestedOptions = readClusterOptions(process.argv.slice(1));
  let translate: DesktopTranslate = () => '';
  const updates = createUpdater({
    current: manifest.version,
    settings: () => panel.handlers['settings.read'](undefined),
    notify: (version) => showNotice({ title: translate('update', { version }), body: translate('updateText') }),
    onFailure: (error) => onFault('updates.check', error),
  });
  const program = { launcher: utilityProcesses, watchdog: watchdog() };
  const chooseProject = (): Promise<string | null> => chooseFile('project', translate, panel.handlers);
  const desktop = { windowRequests, updates, chooseProject, isSaved: saves.isSaved.bind(saves) };
  const panel = await createPanel({ home, host: 'electron', ...desktop, ...program });
  const preferences = await followPreferences(panel.handlers);
  const { handlers } = preferences;
  translate = preferences.translate;
  const published = await publishPanel({ home, handlers, folder: rendererFolder, port: 0, onFault });
  const client = localClient(handlers, 'user');
  const quitSequence = createQuitSequence({
    mayReturnPorts: async () => askToCloseTabs(await lentAddresses(client), translate),
    choose: async (intent) => chooseQuit(intent, await handlers['cluster.picture'](undefined), await freeName(client)),
    ask: (question) => askQuit(question, translate),
    close: async (keep) => {
      await client.call('settings.write', { name: KEPT_AT_QUIT, value: keep.keepAs ?? null });
      // Close the panel first, so that clients still receive its shutdown events.
      await panel.close(keep);
      await published.close();
    },
    onFailure: (error) => onFault('quit', error),
    exit: (code) => exit(code, updates),
  });
  app.on('before-quit', quitSequence.beforeQuit);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => quitSequence.quit('signal'));

  serveWindows(handlers, onFault);
  serveScheme(rendererFolder);
  guardWindows(translate, saves);
  showMenu(preferences);
  const window = openWindow(windows);
  openLaunchTargets(process.argv.slice(1), process.cwd());
  const shown = once(window, 'show');
  const lastCrash = shown.then(() => showLastCrash(crashes, translate, window));
  fireAndForget('start', lastCrash);
  updates.checkDaily();

  const { signal } = new AbortController();
  const watcher = await trayAndNotices(client, preferences, quitSequence.quit);
  fireAndForget('journal.follow', watchCluster(client, watcher, signal));
  // Show the window first: a starting cluster would compete with it for CPU.
  await Promise.race([shown, delay(WINDOW_LIMIT_MS)]);
  await tryStartCluster({ stderr }, { client, signal }, await firstCluster(client, requestedOptions));
}

/** Generates an unused name to suggest when the user keeps the data of an unnamed cluster. */
async function freeName(client: Client): Promise<string> {
  const taken = (await client.call('cluster.kept', undefined)).map(({ name }) => name);
  return generateName(Date.now(), taken);
}

async function trayAndNotices(
  client: Client,
  { translate, onLanguage }: Preferences,
  quit: (intent: QuitIntent) => void,
): Promise<Watcher> {
  const showTray = createTray(icon, {
    show: () => showWindow(windows),
    heal: () => fireAndForget('faults.heal', client.call('faults.heal', { fault: 'all' })),
    quit: () => quit('ask'),
    'quit-remove': () => quit('remove'),
    'quit-keep': () => quit('keep'),
  });
  let snapshot = await client.call('cluster.picture', undefined);
  let keepAs = await freeName(client);
  const refresh = (): void => showTray(trayView(snapshot, keepAs, translate));
  const suggestNewName = async (): Promise<void> => {
    keepAs = await freeName(client);
    refresh();
  };
  onLanguage(refresh);
  return {
    onSnapshot: (next) => {
      snapshot = next;
      refresh();
    },
    onEvent: (event, after) => {
      // Suggest a new name under which to keep the cluster's data. The previous cluster may have taken the old one.
      if (event.body.type === 'cluster-starting') fireAndForget('cluster.kept', suggestNewName());
      const text = BrowserWindow.getFocusedWindow() === null ? noticeOf(event, after, translate) : null;
      if (text !== null) showNotice(text);
    },
  };
}

/** Returns the options for the cluster to start at launch. Resumes the cluster kept at the last quit, if any. */
async function firstCluster(client: Client, requestedOptions: ClusterOptions): Promise<ClusterOptions> {
  return sizeForMachine(client, await firstClusterOf(client, requestedOptions), hasSizeArguments);
}

const showNotice = (text: Notice): void => notify({ ...text, icon }, () => showWindow(windows));

function watchdog(): string[] {
  const folder = app.isPackaged ? null : app.getAppPath();
  const program = { executable: process.execPath, args: process.argv, folder, appImage: process.env['APPIMAGE'] };
  return watchdogCommand(program, WATCHDOG);
}

/** Ends the application, through the installer when an update is to be installed. */
function exit(code: number, updates: Updater): void {
  saveFrontWindowState(windows);
  if (code !== 0 || !updates.finish()) return app.exit(code);
  // Close all windows, because an open window would keep the installer from quitting the application. Do not exit yet:
  // on macOS the installer still needs this process.
  for (const window of BrowserWindow.getAllWindows()) window.destroy();
  setTimeout(() => app.exit(code), INSTALLER_LIMIT_MS);
}

function startSingleInstance(): void {
  // Keep Electron's user data inside Orrery's data folder. The single-instance lock is tied to that path, so each data
  // folder can have its own instance.
  app.setPath('userData', path.join(home, 'window'));
  if (!app.requestSingleInstanceLock()) {
    app.quit();
    return;
  }
  watchCrashes(crashes, manifest.version);
  registerScheme();
  // Add an empty listener. Without one, Electron quits when the last window closes, possibly while an installer is
  // running.
  app.on('window-all-closed', () => undefined);
  // Windows shows notifications only for the app ID that the installer registered.
  if (process.platform === 'win32') app.setAppUserModelId(APP_ID);
  // Register as the handler of Orrery's links. An unpackaged build must also give Windows the application's path, as an
  // argument for the Electron binary.
  if (app.isPackaged) app.setAsDefaultProtocolClient(LINK_SCHEME);
  else app.setAsDefaultProtocolClient(LINK_SCHEME, process.execPath, [app.getAppPath()]);
  app.on('second-instance', (_, args, folder) => {
    showWindow(windows);
    openLaunchTargets(args.slice(1), folder);
  });
  // macOS delivers links and files as events instead of arguments.
  const onOpenEvent = (event: { preventDefault(): void }, target: string) => {
    event.preventDefault();
    openLaunchTargets([target], '/');
  };
  app.on('open-url', onOpenEvent);
  app.on('open-file', onOpenEvent);
  app
    .whenReady()
    .then(start)
    .catch(async (cause: unknown) => {
      const failure = toOrreryError(cause, 'Orrery');
      // If a headless panel is already using the data folder, open its page in the browser instead of showing an error.
      const page = failure.code === 'panel-running' ? await pageOfRunningPanel(home) : null;
      if (page !== null) {
        await shell.openPath(page);
        return app.exit(0);
      }
      const { error, todo } = failure.toBody();
      dialog.showErrorBox('Orrery could not start', `${error}\n${todo}`);
      app.exit(1);
    });
}

/** Runs the packaged app as a command-line tool. */
async function runAsCommand(command: readonly string[]): Promise<void> {
  process.argv.splice(1, Infinity, 'orrery', ...command);
  const { runCommands } = await import('./app/command-line/command-host.ts');
  const run = (): Promise<never> => runCommands(rendererFolder, { launcher: utilityProcesses, watchdog: watchdog() });
  // Electron connects to the display once this module has loaded, so without a display it must not finish loading. In
  // that state, Electron cannot launch nodes as processes.
  if (process.platform === 'linux' && !process.env['DISPLAY'] && !process.env['WAYLAND_DISPLAY']) return run();
  // A signal that the command does not handle, or a logout, makes Electron quit with exit code 0.
  app.on('before-quit', (event) => {
    event.preventDefault();
    if (!process.emit('SIGTERM', 'SIGTERM')) app.exit(128 + constants.signals.SIGTERM);
  });
  // While it gets ready, Electron replaces all signal handlers with its own.
  fireAndForget('start', app.whenReady().then(run));
}

const command = readCommand(process.argv.slice(app.isPackaged ? 1 : 2));
if (command === null && process.argv.includes(WATCHDOG)) {
  await import('./app/fault-watchdog.ts');
  app.exit(0);
} else if (command !== null) await runAsCommand(command);
else startSingleInstance();
