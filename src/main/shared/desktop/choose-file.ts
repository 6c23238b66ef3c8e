/** The system's dialogs for opening a project or a recording. */
import path from 'node:path';
import { app, BrowserWindow, dialog, type OpenDialogOptions } from 'electron';
import type { Handlers } from '#contract/contract.ts';
import { RECORDING_EXTENSION } from './arguments.ts';
import type { DesktopTranslate } from './desktop-texts.ts';

const DIALOGS = {
  project: { title: 'openProject', filter: { name: 'Compose', extensions: ['yaml', 'yml'] } },
  recording: { title: 'openRecording', filter: { name: 'Orrery', extensions: [RECORDING_EXTENSION.slice(1)] } },
} as const;

/**
 * Shows an open dialog and returns the chosen path, or null if the user cancels. The dialog starts in the folder of the
 * previous choice; by default Electron always starts in Downloads.
 */
export async function chooseFile(
  kind: keyof typeof DIALOGS,
  t: DesktopTranslate,
  handlers: Handlers,
): Promise<string | null> {
  const { title, filter } = DIALOGS[kind];
  const setting = `desktop.${kind}-folder`;
  const lastFolder = (await handlers['settings.read'](undefined))[setting];
  const options: OpenDialogOptions = {
    title: t(title),
    filters: [{ name: filter.name, extensions: [...filter.extensions] }],
    defaultPath: typeof lastFolder === 'string' ? lastFolder : app.getPath(kind === 'project' ? 'home' : 'downloads'),
    // Only macOS can offer files and folders in one dialog.
    properties: process.platform === 'darwin' && kind === 'project' ? ['openFile', 'openDirectory'] : ['openFile'],
  };
  const window = BrowserWindow.getFocusedWindow() ?? BrowserWindow.getAllWindows()[0];
  const [file] = (await (window ? dialog.showOpenDialog(window, options) : dialog.showOpenDialog(options))).filePaths;
  if (file === undefined) return null;
  await handlers['settings.write']({ name: setting, value: path.dirname(file) });
  return file;
}
