import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { packageFolderOf } from '#containers/rolldown.config.ts';
import { baseNotice } from './base-notice.ts';
import { billOfMaterials, isPermissive, licenceText, shippedComponents } from './licences.ts';

let root = '';

/** With CRLF, as Git checks files out on Windows. */
function write(name: string, text: string): void {
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), text.replaceAll('\n', '\r\n'));
}

function install(place: string, version = '1.0.0'): void {
  const name = place.split('/node_modules/').at(-1);
  write(`node_modules/${place}/package.json`, JSON.stringify({ name, version, license: 'MIT' }, null, 1));
  write(`node_modules/${place}/LICENSE`, `Copyright\n${name}\n`);
}

beforeEach(() => {
  root = mkdtempSync(path.join(os.tmpdir(), 'orrery-licences-'));
  write('package.json', '{"dependencies":{"native":"1.0.0"}}');
  write('LICENSE', 'MIT\n');
  for (const name of ['electron', 'koffi', '@iconify-json/tabler', 'native', '@ui/kit', 'zod', 'linter']) install(name);
  install('@ui/kit/node_modules/zod', '0.9.0');
});
afterEach(() => rmSync(root, { recursive: true }));

test('the list has every bundled version once, the native packages, and no development tool', () => {
  write('out/.bundled/main.json', '["node_modules/zod"]\n');
  write(
    'out/.bundled/renderer.json',
    '["node_modules/@ui/kit","node_modules/@ui/kit/node_modules/zod","node_modules/zod"]\n',
  );
  write('build/base/linux-arm64.txt', 'Notice of\nthe base\n');
  const components = shippedComponents(root);
  const purls = [
    '%40iconify-json/tabler@1.0.0',
    '%40ui/kit@1.0.0',
    'electron@1.0.0',
    'koffi@1.0.0',
    'native@1.0.0',
    'zod@0.9.0',
    'zod@1.0.0',
  ];
  expect(billOfMaterials(components)).toMatchObject({ components: purls.map((id) => ({ purl: `pkg:npm/${id}` })) });
  const text = licenceText(root, components);
  expect(text).toContain('zod 0.9.0\nLicence: MIT\n\nCopyright\nzod\n');
  expect(text).toContain('Notice of\nthe base\n');
});

test('an empty list is an error', () => {
  expect(() => shippedComponents(root)).toThrow('lists no package');
});

test.each([
  ['/lab/node_modules/zod/v4/index.js', 'node_modules/zod'],
  ['/lab/node_modules/@ui/kit/node_modules/zod/index.js', 'node_modules/@ui/kit/node_modules/zod'],
  ['/lab/node_modules/@font/inter/files/a.woff2?no-inline', 'node_modules/@font/inter'],
  ['/lab/src/main/index.ts', null],
  ['\0virtual:icons', null],
])('the module %j belongs to %s', (id, folder) => {
  expect(packageFolderOf(id, '/lab')).toBe(folder);
});

test.each([
  ['MIT', true],
  ['MIT AND ISC', true],
  ['GPL-3.0 OR MIT', true],
  ['MIT AND GPL-3.0', false],
  ['(ISC OR MIT OR Zlib) AND GPL-3.0', false],
  ['', false],
])('%j is permissive: %s', (expression, expected) => {
  expect(isPermissive(expression)).toBe(expected);
});

test.each([
  [
    'ID=ubuntu\nPRETTY_NAME="Ubuntu 24.04.3 LTS"',
    'Ubuntu 24.04.3 LTS',
    'https://launchpad.net/ubuntu/+source/glibc/2.39',
  ],
  ['PRETTY_NAME="Debian 13"\nID=debian', 'Debian 13', 'https://sources.debian.org/src/glibc/2.39'],
  [
    'ID=fedora\nPRETTY_NAME="Fedora 44"\nHOME_URL="https://fedoraproject.org/"',
    'Fedora 44',
    'https://fedoraproject.org/',
  ],
])('a base image’s notice names the system that built it: %j', (osRelease, system, url) => {
  expect(baseNotice('amd64', osRelease, ['glibc/2.39'])).toContain(
    `${system}. Their sources are available from:\n${url}\n`,
  );
});
