import { expect, test } from 'vitest';
import { trayIcon } from './tray-icon.ts';

test.each(['linux', 'win32'] as const)('%s scales the application icon itself', (platform) => {
  expect(trayIcon(platform, 'icon.png')).toEqual({ file: 'icon.png' });
});

test('macOS gets a 16 pt shape on a transparent background', () => {
  const icon = trayIcon('darwin', 'icon.png');
  if ('file' in icon) throw new Error('not a template');
  const { width, height, scaleFactor } = icon.size;
  expect([width / scaleFactor, height / scaleFactor, icon.template.length]).toEqual([16, 16, width * height * 4]);
  const alpha = (x: number, y: number) => icon.template[(y * width + x) * 4 + 3];
  expect({ corner: alpha(0, 0), sun: alpha(16, 16), gap: alpha(7, 16), orbit: alpha(3, 16) }).toEqual({
    corner: 0,
    sun: 255,
    gap: 0,
    orbit: 255,
  });
});
