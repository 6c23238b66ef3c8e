// Finds the browser that drives the window in tests; where there is none, fetches one for the tests alone.
import { createHash } from 'node:crypto';
import { spawnSync } from 'node:child_process';
import { chmodSync, createReadStream, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { root } from '../launcher/bootstrap.mjs';
import { npmCommand } from '../launcher/npm.mjs';

/** The headless shell first: a window costs half as much there. */
const INSTALLED = [
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

/** Carries a headless Chromium for Linux together with the system libraries that it needs. */
const PACKAGE = '@sparticuz/chromium@158.0.1';
const PACKED_SHA256 = '64a15a53ae7d64f6f55ac556325d14f46eca29da82756eaec13d20f2f2b6fae7';

/** Path of a Chromium or Chrome, fetched when none is installed; null when none can be had. */
export async function findChromium() {
  const installed = process.env.ORRERY_CHROMIUM ?? INSTALLED.find((candidate) => existsSync(candidate));
  if (installed) return installed;
  process.stdout.write('no Chromium or Chrome here: fetching one for the tests (once)\n');
  const isSupported = process.platform === 'linux' && process.arch === 'x64';
  return isSupported ? fetchForLinux() : fetchByPlaywright();
}

async function fetchForLinux() {
  const folder = path.join(root, 'node_modules', '.cache', 'orrery', 'chromium');
  const launcher = path.join(folder, 'chromium.sh');
  if (existsSync(launcher)) return launcher;
  mkdirSync(folder, { recursive: true });
  const install = ['install', '--prefix', folder, '--no-save', '--no-audit', '--no-fund', '--loglevel=error', PACKAGE];
  const { program, args } = npmCommand(install);
  if (!runs([program, ...args])) return null;
  const packed = path.join(folder, 'node_modules', '@sparticuz', 'chromium', 'bin', 'chromium.br');
  const hash = createHash('sha256');
  await pipeline(createReadStream(packed), hash);
  if (hash.digest('hex') !== PACKED_SHA256) throw new Error(`${packed} is not the expected file`);
  // The package unpacks into the temporary folder, and unpacks its libraries only when it detects AWS Lambda.
  const unpack = "console.log(await (await import('@sparticuz/chromium')).default.executablePath())";
  const env = { ...process.env, TMPDIR: folder, AWS_EXECUTION_ENV: 'AWS_Lambda_nodejs22.x' };
  if (!runs([process.execPath, '--input-type=module', '--eval', unpack], { cwd: folder, env })) return null;
  writeFileSync(
    path.join(folder, 'fonts.conf'),
    `<fontconfig><dir>${folder}/fonts</dir><cachedir>${folder}/fonts-cache</cachedir></fontconfig>\n`,
  );
  // Its libraries are for the browser alone, not for what the tests start beside it.
  const lines = [
    '#!/bin/sh',
    `export LD_LIBRARY_PATH='${folder}/al2023/lib' FONTCONFIG_FILE='${folder}/fonts.conf'`,
    `exec '${folder}/chromium' "$@"`,
  ];
  writeFileSync(launcher, `${lines.join('\n')}\n`);
  chmodSync(launcher, 0o755);
  return launcher;
}

async function fetchByPlaywright() {
  const cli = path.join(root, 'node_modules', 'playwright', 'cli.js');
  if (!runs([process.execPath, cli, 'install', 'chromium'])) return null;
  const { chromium } = await import('@playwright/test');
  return chromium.executablePath();
}

function runs([command, ...args], options = {}) {
  const { status } = spawnSync(command, args, { stdio: ['ignore', 'ignore', 'inherit'], ...options });
  return status === 0;
}
