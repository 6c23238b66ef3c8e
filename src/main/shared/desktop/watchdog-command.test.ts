import { expect, test } from 'vitest';
import { watchdogCommand } from './arguments.ts';

const program = {
  executable: '/opt/orrery',
  args: ['/opt/orrery', '--workers', '2'],
  folder: null,
  appImage: undefined,
};

test('the watchdog inherits only the switches that this machine needs', () => {
  const args = ['/opt/orrery', '--no-sandbox', '--ozone-platform=wayland', '--inspect', '--workers', '2'];
  expect(watchdogCommand({ ...program, args }, '--watchdog')).toEqual([
    '/opt/orrery',
    '--no-sandbox',
    '--ozone-platform=wayland',
    '--watchdog',
  ]);
});

test('in a Git clone, the watchdog is passed the app folder', () => {
  expect(watchdogCommand({ ...program, folder: '/home/ada/orrery' }, '--watchdog').at(-2)).toBe('/home/ada/orrery');
});

test('an AppImage is started from its file, which outlives the panel', () => {
  const mounted = { ...program, executable: '/tmp/.mount_orrery/orrery', appImage: '/home/ada/orrery.AppImage' };
  expect(watchdogCommand(mounted, '--watchdog')).toEqual(['/home/ada/orrery.AppImage', '--watchdog']);
});
