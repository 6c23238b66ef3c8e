/** The application menu, in the user's language. */
import { app, Menu, type MenuItemConstructorOptions } from 'electron';
import type { DesktopTranslate, DesktopKey } from './desktop-texts.ts';

export type MenuActions = {
  newWindow(): void;
  openProject(): void;
  openRecording(): void;
  guide(): void;
  crashReports(): void;
  /** Installs the `orrery` command. Null if an installer has already put the command on the PATH. */
  installCommand: (() => void) | null;
};

/**
 * An Electron menu role. Each role's name is also the translation key of its label. In the menus below, null is a
 * separator.
 */
type Role = Extract<DesktopKey, NonNullable<MenuItemConstructorOptions['role']>>;

const ABOUT: (Role | null)[] = ['about', null, 'services', null, 'hide', 'hideOthers', 'unhide', null, 'quit'];
const EDIT: (Role | null)[] = ['undo', 'redo', null, 'cut', 'copy', 'paste', 'selectAll'];
const VIEW: (Role | null)[] = ['reload', null, 'resetZoom', 'zoomIn', 'zoomOut', null, 'togglefullscreen'];

/** Hidden menu items for the additional zoom shortcuts of browsers. Electron allows only one shortcut per item. */
const ZOOM_KEYS: MenuItemConstructorOptions[] = [
  { role: 'zoomIn', accelerator: 'CmdOrCtrl+=', visible: false },
  { role: 'zoomIn', accelerator: 'CmdOrCtrl+numadd', visible: false },
  { role: 'zoomOut', accelerator: 'CmdOrCtrl+numsub', visible: false },
  { role: 'resetZoom', accelerator: 'CmdOrCtrl+num0', visible: false },
];

/**
 * Sets the minimal menu needed for editing, zoom and quitting; other actions are in the window. Every item gets a label
 * because Electron's built-in ones are English only.
 */
export function setMenu(actions: MenuActions, t: DesktopTranslate): void {
  const mac = process.platform === 'darwin';
  const items = (roles: (Role | null)[]): MenuItemConstructorOptions[] =>
    roles.map((role) => (role === null ? { type: 'separator' } : { role, label: t(role) }));
  const newWindow = { id: 'new-window', label: t('newWindow'), accelerator: 'CmdOrCtrl+Shift+N' };
  const openProject = { label: t('openProject'), accelerator: 'CmdOrCtrl+O', click: actions.openProject };
  const openRecording = { id: 'open-recording', label: t('openRecording'), click: actions.openRecording };
  const guide = { id: 'guide', label: t('guide'), accelerator: 'F1', click: actions.guide };
  const crashReports = { id: 'crash-reports', label: t('crashReports'), click: actions.crashReports };
  const { installCommand: click } = actions;
  const install = click === null ? [] : [{ id: 'install-command', label: t('installCommand'), click }];
  Menu.setApplicationMenu(
    Menu.buildFromTemplate([
      ...(mac ? [{ label: app.name, submenu: items(ABOUT) }] : []),
      {
        label: t('file'),
        submenu: [
          { ...newWindow, click: actions.newWindow },
          openProject,
          openRecording,
          ...install,
          ...items([null, mac ? 'close' : 'quit']),
        ],
      },
      { label: t('edit'), submenu: items(EDIT) },
      { label: t('view'), submenu: [...items(VIEW), ...ZOOM_KEYS] },
      { role: 'window', label: t('window'), submenu: items(['minimize', 'close']) },
      { role: 'help', label: t('help'), submenu: [guide, crashReports, ...items(mac ? [] : ['about'])] },
    ]),
  );
}
