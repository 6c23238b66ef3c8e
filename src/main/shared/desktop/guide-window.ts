/** Shows the user guide in a separate window, which has no connection to the panel or the cluster. */
import { BrowserWindow } from 'electron';
import { GUIDE } from './security.ts';

let guide: BrowserWindow | null = null;

/** Returns all open windows except the guide's. */
export const panelWindows = (): BrowserWindow[] => BrowserWindow.getAllWindows().filter((window) => window !== guide);

/** Shows a page of the guide, by default the index. */
export async function openGuide(page = `${GUIDE}index.html`): Promise<void> {
  guide ??= new BrowserWindow({
    width: 1100,
    height: 800,
    webPreferences: { sandbox: true, contextIsolation: true, nodeIntegration: false, spellcheck: false },
  }).on('closed', () => (guide = null));
  await guide.loadURL(page);
  guide.show();
  guide.focus();
}
