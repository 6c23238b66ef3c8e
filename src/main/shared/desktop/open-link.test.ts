import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { readLink, readLaunchTargets } from './arguments.ts';

test.each([
  ['orrery://page/records', { show: 'page', page: 'records' }],
  ['orrery://page/records/', { show: 'page', page: 'records' }],
  ['orrery://node/worker-12', { show: 'node', node: 'worker-12' }],
])('%s is a link', (text, ask) => {
  expect(readLink(text)).toEqual(ask);
});

test.each([
  'orrery://project/',
  'orrery://project//server/share',
  'orrery://project/home/ada/%2Fetc',
  'orrery://project/home/ada/shop?then=open',
  'orrery://project/home/%E2%80%AEpohs',
  'orrery://project/home/ada%0Ashop',
  'orrery://project/home/%zz',
  'orrery://page/',
  'orrery://page/records?then=kill',
  'orrery://page/records#x',
  'orrery://page/../settings',
  'orrery://page/%2e%2e',
  'orrery://page/Records',
  'orrery://kill/worker-1',
  'orrery://user@page/records',
  'ORRERY://page/records',
  ' orrery://page/records',
  'orrery://page/records\n--no-sandbox',
  'orrery:page/records',
  `orrery://node/${'a'.repeat(65)}`,
  'https://example.org/orrery://page/records',
  '',
])('%j is not a link', (text) => {
  expect(readLink(text)).toBeNull();
});

test('a link can name a project folder', () => {
  const file = path.resolve('/home/ada/my shop');
  const link = pathToFileURL(file).href.replace('file://', 'orrery://project');
  expect(readLink(link)).toEqual({ show: 'project', path: file });
});

test('extracts one link and one recording from the launch arguments, and ignores the rest', () => {
  const args = ['--no-sandbox', '.', 'orrery://bad', 'orrery://node/master', 'runs/first.orrery', '--x=a.orrery'];
  expect(readLaunchTargets(args, '/home/ada')).toEqual({
    link: { show: 'node', node: 'master' },
    recording: path.resolve('/home/ada', 'runs/first.orrery'),
  });
  expect(readLaunchTargets([], '/')).toEqual({ link: null, recording: null });
});

test('accepts a recording as a file URL, as file managers pass it', () => {
  const file = path.resolve('/home/ada/my runs/50% #1?.orrery');
  expect(readLaunchTargets([pathToFileURL(file).href], '/').recording).toBe(file);
  expect(readLaunchTargets(['file://elsewhere/share/a.orrery', 'file:///%zz.orrery'], '/').recording).toBe(
    process.platform === 'win32' ? String.raw`\\elsewhere\share\a.orrery` : null,
  );
});

test.each(['orrery://../x.orrery', 'orrery:../x.orrery', 'https://evil.test/x.orrery', '--x=a.orrery'])(
  '%s opens no file',
  (argument) => {
    expect(readLaunchTargets([argument], '/home/ada').recording).toBeNull();
  },
);
