/** The menu item that installs the command line, and its dialogs. */
import os from 'node:os';
import path from 'node:path';
import { app, dialog } from 'electron';
import { messageOf } from '#protocol/errors.ts';
import { commandTarget, installCommand } from './command-install.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

const MESSAGES = { installed: 'commandInstalled', taken: 'commandTaken', transient: 'commandTransient' } as const;

/** Returns the menu item's click handler, or null if this installation does not need the item. */
export function commandOffer(t: DesktopTranslate): (() => Promise<void>) | null {
  const target = commandTarget({
    platform: process.platform,
    isPackaged: app.isPackaged,
    executable: process.execPath,
    appImage: process.env['APPIMAGE'],
    userFolder: os.homedir(),
  });
  if (target === null) return null;
  const values = { file: target.file, folder: path.dirname(target.file) };
  return async () => {
    try {
      const outcome = await installCommand(target);
      if (outcome === 'cancelled') return;
      const type = outcome === 'installed' ? 'info' : 'warning';
      await dialog.showMessageBox({ type, message: t(MESSAGES[outcome], values) });
    } catch (error) {
      dialog.showErrorBox('Orrery', `${target.file}: ${messageOf(error)}`);
    }
  };
}
