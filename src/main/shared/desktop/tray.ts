/** The system tray icon and its menu. tray-view.ts computes the content. */
import { Menu, nativeImage, Tray, type NativeImage } from 'electron';
import { trayIcon, type TrayIcon } from './tray-icon.ts';
import type { TrayAction, TrayView } from './tray-view.ts';

export type TrayActions = Record<Exclude<TrayAction, null>, () => void>;

function imageOf(icon: TrayIcon): NativeImage {
  if ('file' in icon) return nativeImage.createFromPath(icon.file);
  const image = nativeImage.createFromBitmap(icon.template, icon.size);
  image.setTemplateImage(true);
  return image;
}

/** Creates the tray icon and returns a function that updates it. Shows nothing on a desktop without a tray. */
export function createTray(icon: string, actions: TrayActions): (view: TrayView) => void {
  const tray = new Tray(imageOf(trayIcon(process.platform, icon)));
  tray.on('click', actions.show);
  let lastViewJson = '';
  return (view) => {
    // Rebuilding the menu closes it if it is open, so rebuild only when the view has changed.
    const viewJson = JSON.stringify(view);
    if (viewJson === lastViewJson) return;
    lastViewJson = viewJson;
    tray.setToolTip(view.tooltip);
    tray.setContextMenu(
      Menu.buildFromTemplate(
        view.entries.map((entry) => {
          if (entry === 'separator') return { type: 'separator' as const };
          const { label, does } = entry;
          return does === null ? { label, enabled: false } : { id: does, label, click: actions[does] };
        }),
      ),
    );
  };
}
