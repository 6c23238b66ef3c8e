/** Creates the application's windows and enforces their security policy. */
import { app, BrowserWindow, dialog, screen, session, shell } from 'electron';
import { openGuide, panelWindows } from './guide-window.ts';
import type { SaveOutcomes } from './save-outcomes.ts';
import { decideOpen, isOwnPage, isPermitted, PAGE } from './security.ts';
import { cascade, frameOffset, placeWindow, readWindowState, SIZE, writeWindowState } from './window-state.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

export type WindowOptions = { preload: string; icon: string; stateFile: string };

/** Debounce for saving a window's position. */
const SAVE_DEBOUNCE_MS = 300;
/** Offset that the frame of a window adds to its position; see frameOffset(). */
const frameOffsets = new WeakMap<BrowserWindow, { x: number; y: number }>();

/** Opens a window at the last saved position, and shows it once it has content. */
export function openWindow({ preload, icon, stateFile }: WindowOptions): BrowserWindow {
  const saved = readWindowState(stateFile);
  const screens = screen.getAllDisplays().map(({ workArea }) => workArea);
  const existingWindow = frontWindow();
  const window = new BrowserWindow({
    ...(existingWindow ? cascade(existingWindow.getNormalBounds(), screens) : placeWindow(saved, screens)),
    minWidth: SIZE.minWidth,
    minHeight: SIZE.minHeight,
    icon,
    show: false,
    webPreferences: {
      preload,
      sandbox: true,
      contextIsolation: true,
      nodeIntegration: false,
      webSecurity: true,
      webviewTag: false,
      spellcheck: false,
    },
  });
  const requested = window.getNormalBounds();
  const reveal = (): void => {
    window.off('ready-to-show', reveal);
    window.webContents.off('did-finish-load', reveal);
    if (saved?.maximized && !existingWindow) window.maximize();
    window.show();
  };
  window.on('ready-to-show', reveal);
  // Also show the window once it has loaded. On Wayland a hidden window may never be painted, so `ready-to-show` may
  // never fire.
  window.webContents.on('did-finish-load', reveal);
  // Save the window's bounds on every change, because the application may exit without closing its windows.
  let saveTimer: NodeJS.Timeout | undefined;
  const scheduleSave = (): void => {
    clearTimeout(saveTimer);
    saveTimer = setTimeout(() => {
      if (!frameOffsets.has(window)) frameOffsets.set(window, frameOffset(requested, window.getNormalBounds()));
      saveWindowState(window, stateFile);
    }, SAVE_DEBOUNCE_MS);
  };
  window.once('show', scheduleSave);
  window
    .on('resize', scheduleSave)
    .on('move', scheduleSave)
    .on('maximize', scheduleSave)
    .on('unmaximize', scheduleSave);
  window.on('closed', () => clearTimeout(saveTimer));
  window.on('close', (event) => {
    saveWindowState(window, stateFile);
    if (panelWindows().length > 1) return;
    // Closing the last window quits. Keep the window open until the user has chosen what happens to the cluster.
    event.preventDefault();
    app.quit();
  });
  window.loadURL(PAGE).catch((error: unknown) => dialog.showErrorBox('Orrery', `The window did not load: ${error}`));
  return window;
}

function frontWindow(): BrowserWindow | undefined {
  const windows = panelWindows();
  return windows.find((window) => window === BrowserWindow.getFocusedWindow()) ?? windows.at(-1);
}

/** Saves the front window's position for the next start. */
export function saveFrontWindowState({ stateFile }: WindowOptions): void {
  const window = frontWindow();
  if (window) saveWindowState(window, stateFile);
}

function saveWindowState(window: BrowserWindow, stateFile: string): void {
  if (window.isDestroyed()) return;
  const { x, y, ...size } = window.getNormalBounds();
  const frame = frameOffsets.get(window) ?? { x: 0, y: 0 };
  const bounds = { x: x - frame.x, y: y - frame.y, ...size };
  writeWindowState(stateFile, { bounds, maximized: window.isMaximized() });
}

/** Brings a window to the front, or opens one if none is open. */
export function showWindow(options: WindowOptions): void {
  const [window] = panelWindows();
  if (!window) {
    openWindow(options);
    return;
  }
  if (window.isMinimized()) window.restore();
  window.show();
  window.focus();
}

/** Applies the security policy to all future windows and frames. Electron must be ready. */
export function guardWindows(t: DesktopTranslate, saves: SaveOutcomes): void {
  app.on('web-contents-created', (_, contents) => {
    const blockExternalNavigation = (event: { url: string; preventDefault(): void }) => {
      if (!isOwnPage(event.url)) event.preventDefault();
    };
    contents.on('will-navigate', blockExternalNavigation).on('will-frame-navigate', blockExternalNavigation);
    contents.on('will-attach-webview', (event) => event.preventDefault());
    contents.setWindowOpenHandler(({ url }) => {
      const decision = decideOpen(url);
      if (decision === 'ask') askToOpen(url, t).catch(() => {});
      if (decision === 'guide') openGuide(url).catch(() => {});
      return { action: 'deny' };
    });
  });
  // Set a title, or the save dialog would show the download's URL (blob:app://ui/…) instead.
  session.defaultSession.on('will-download', (_, item) => {
    item.setSaveDialogOptions({ title: t('save'), defaultPath: item.getFilename() });
    item.once('done', (_event, state) => saves.end(item.getURL(), state === 'completed'));
  });
  session.defaultSession.setPermissionRequestHandler((contents, permission, decide) => {
    decide(isPermitted(permission, contents.getURL()));
  });
  session.defaultSession.setPermissionCheckHandler((contents, permission) =>
    isPermitted(permission, contents?.getURL() ?? ''),
  );
}

async function askToOpen(url: string, t: DesktopTranslate): Promise<void> {
  const { response } = await dialog.showMessageBox({
    message: t('open'),
    detail: url,
    buttons: [t('openYes'), t('cancel')],
    defaultId: 1,
    cancelId: 1,
  });
  if (response === 0) await shell.openExternal(url);
}
