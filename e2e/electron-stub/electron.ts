/**
 * Stub of the `electron` module for machines without its binary: only the APIs that Orrery uses, on top of Debian's
 * Chromium. It shows that the built files load and work together; it does not test the real sandbox, menus, tray,
 * notifications or structured cloning (docs/unverified.md).
 */
import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { request, type RequestOptions } from 'node:http';
import { imitate } from './imitate.ts';
import { lastPage } from './window.ts';
import { pages } from './web-contents.ts';

export { app, launch } from './app.ts';
export { MessageChannelMain } from './ports.ts';
export { BrowserWindow, webContents } from './window.ts';

export const ipcMain = imitate<Electron.IpcMain>('ipcMain', pages.ipcMain as object);

export const protocol = imitate<Electron.Protocol>('protocol', {
  registerSchemesAsPrivileged: () => {},
  handle: (scheme: string, handler: (request: Request) => Response | Promise<Response>) =>
    void pages.schemes.set(scheme, handler),
});

const downloads = new EventEmitter();

/** Accepts permission handlers but does not enforce them. */
export const session = imitate<typeof Electron.session>('session', {
  fromPartition: () => imitate<Electron.Session>('session', {}),
  defaultSession: imitate<Electron.Session>('session', {
    // The browser handles downloads; a test may emit one.
    ...({ on: downloads.on.bind(downloads), emit: downloads.emit.bind(downloads) } as object),
    setPermissionRequestHandler: () => {},
    setPermissionCheckHandler: () => {},
  }),
});

/** Plain HTTP only, which is enough for a local update feed. */
export const net = imitate<Electron.Net>('net', { request: (options: RequestOptions) => request(options) } as object);

export const autoUpdater = imitate<Electron.AutoUpdater>('autoUpdater', new EventEmitter() as object);

/** Dialogs throw unless a test replaces them with its own response. */
const unhandled = (what: string) => () => {
  throw new Error(`Nobody is there to answer ${what}`);
};
export const dialog = imitate<Electron.Dialog>('dialog', {
  showMessageBox: unhandled('a message box') as unknown as Electron.Dialog['showMessageBox'],
  showErrorBox: (title: string, content: string) => console.error(`${title}: ${content}`),
});
export const shell = imitate<Electron.Shell>('shell', {
  openExternal: unhandled('a request to open an address'),
  openPath: unhandled('a request to open a file'),
});

export const clipboard = imitate<Electron.Clipboard>('clipboard', {
  readText: async () => (await lastPage()?.clipboardText()) ?? '',
});

type Item = Electron.MenuItemConstructorOptions & { click?: (...args: unknown[]) => void };
class MenuImitation {
  readonly items: Item[];
  constructor(items: Item[]) {
    this.items = items.map((item) => ({
      ...item,
      ...(Array.isArray(item.submenu) && { submenu: Menu.buildFromTemplate(item.submenu) }),
    }));
  }
  getMenuItemById(id: string): Item | null {
    for (const item of this.items) {
      if (item.id === id) return item;
      const found = (item.submenu as MenuImitation | undefined)?.getMenuItemById(id);
      if (found) return found;
    }
    return null;
  }
}
let applicationMenu: Electron.Menu | null = null;
export const Menu = imitate<typeof Electron.Menu>('Menu', {
  buildFromTemplate: (template: Item[]) => imitate<Electron.Menu>('Menu', new MenuImitation(template) as object),
  setApplicationMenu: (menu: Electron.Menu | null) => void (applicationMenu = menu),
  getApplicationMenu: () => applicationMenu,
});

class TrayImitation extends EventEmitter {
  // EventEmitter would treat the image as its options.
  constructor(_picture: Electron.NativeImage) {
    super();
  }
  setToolTip(): void {}
  setContextMenu(): void {}
}
export { TrayImitation as Tray };

export const nativeImage = imitate<typeof Electron.nativeImage>('nativeImage', {
  createFromPath: () => imitate<Electron.NativeImage>('NativeImage', {}),
});

export class Notification extends EventEmitter {
  static isSupported = (): boolean => true;
  constructor(_options: Electron.NotificationConstructorOptions) {
    super();
  }
  /** As for an unsigned application on macOS. */
  show(): void {
    this.emit('failed', {}, 'the stand-in shows no notifications');
  }
}

export const screen = imitate<Electron.Screen>('screen', {
  getAllDisplays: () => [{ workArea: { x: 0, y: 0, width: 1_920, height: 1_080 } } as Electron.Display],
});

export const nativeTheme = imitate<Electron.NativeTheme>('nativeTheme', { themeSource: 'system' });

export const crashReporter = imitate<Electron.CrashReporter>('crashReporter', { start: () => {} });

export const utilityProcess = {
  fork(module: string, args: string[], { env, cwd }: Electron.ForkOptions): Electron.UtilityProcess {
    const child = spawn('node', [module, ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      ...(cwd === undefined ? {} : { cwd }),
      env: env as NodeJS.ProcessEnv,
    });
    const { stdout, stderr } = child;
    const parts = Object.assign(new EventEmitter(), {
      pid: child.pid,
      stdout,
      stderr,
      kill: () => child.kill('SIGTERM'),
    });
    child.on('spawn', () => parts.emit('spawn'));
    child.on('exit', (code) => parts.emit('exit', code ?? 1));
    return imitate<Electron.UtilityProcess>('UtilityProcess', parts as object);
  },
};
