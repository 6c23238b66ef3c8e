/** Chooses the tray icon for each operating system, and draws the one for macOS. */

/** Size of the macOS menu bar icon: 16 pt at Retina (2x) density. */
const MENU_BAR = { width: 32, height: 32, scaleFactor: 2 };

export type TrayIcon = { file: string } | { template: Buffer; size: typeof MENU_BAR };

/**
 * Returns the icon file or, on macOS, a drawn template image. The macOS menu bar uses only an image's alpha channel, so
 * it would show the opaque icon file as a square.
 */
export function trayIcon(platform: NodeJS.Platform, file: string): TrayIcon {
  if (platform !== 'darwin') return { file };
  const { width, height } = MENU_BAR;
  const template = Buffer.alloc(width * height * 4);
  for (let y = 0; y < height; y++)
    for (let x = 0; x < width; x++)
      template[(y * width + x) * 4 + 3] = Math.round(255 * coverage(x + 0.5 - width / 2, y + 0.5 - height / 2));
  return { template, size: MENU_BAR };
}

/**
 * Opacity (0 to 1) of a pixel of the icon, which shows a sun, an orbit and a planet. Coordinates are pixels from the
 * centre. Edges are antialiased over one pixel.
 */
function coverage(x: number, y: number): number {
  const radius = Math.hypot(x, y);
  // Signed distance to the nearest shape: the sun (a disc), the orbit (a ring) or the planet (a disc on the ring).
  const distance = Math.min(radius - 5, Math.abs(radius - 12.5) - 1.25, Math.hypot(x - 9, y + 9) - 4);
  return Math.min(1, Math.max(0, 0.5 - distance));
}
