/**
 * The README's first command in a fresh clone, under each supported Node with the npm that comes with it.
 * @module-tag registry
 * @module-tag stock-node
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { STOCK_NODES, stockNodeFolder } from '../../scripts/test/requirements.mjs';
import { copyWorkingTree } from './working-tree.ts';

const run = promisify(execFile);
const ROOT = path.resolve(import.meta.dirname, '../..');
const CLUSTER = ['--engine', 'process', '--workers', '1', '--datanodes', '1'];
/** Stands for every program of the user that Orrery starts: it records the environment that it gets. */
const BROWSER = `#!/bin/sh
printf '%s\\n' "$PATH" "$(node --version)" "$npm_config_loglevel" >"$0.part" && mv "$0.part" "$0.seen"
`;

const clones = mkdtempSync(path.join(os.tmpdir(), 'orrery fresh clones '));
afterAll(() => rmSync(clones, { recursive: true, force: true }));

/**
 * A clone without dependencies. Every older Node hands the build to the same Node 24 in node_modules, so they share one
 * clone and its build. The test checks that they install the same packages.
 */
function cloneFor(major: number): string {
  const clone = path.join(clones, major < 24 ? 'older' : 'current');
  if (!existsSync(clone)) copyWorkingTree(ROOT, clone);
  for (const name of ['node_modules', '.cache']) rmSync(path.join(clone, name), { recursive: true, force: true });
  return clone;
}

/** The installed packages, including the native code that the build needs. */
function packagesIn(clone: string): string[] {
  const record = readFileSync(path.join(clone, 'node_modules/.package-lock.json'), 'utf8');
  return Object.keys((JSON.parse(record) as { packages: object }).packages);
}
let packagesOfBuild: string[] = [];

/** The environment of a user who has only that Node, and no display. */
async function prepare(cwd: string, nodeFolder: string) {
  const work = mkdtempSync(path.join(os.tmpdir(), 'orrery fresh clone '));
  onTestFinished(() => rmSync(work, { recursive: true, force: true }));
  const browser = path.join(work, 'bin', 'xdg-open');
  mkdirSync(path.dirname(browser));
  writeFileSync(browser, BROWSER, { mode: 0o755 });
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|NODE|ORRERY_)|DISPLAY$/.test(name));
  const env = {
    ...Object.fromEntries(inherited),
    PATH: `${path.dirname(browser)}:${nodeFolder}:/usr/bin:/bin`,
    ORRERY_HOME: path.join(work, 'home'),
    npm_config_registry: (await run('npm', ['config', 'get', 'registry'])).stdout.trim(),
    npm_config_prefer_offline: 'true',
    npm_config_update_notifier: 'false',
  };
  return { options: { cwd, env }, seen: `${browser}.seen` };
}

test.each(STOCK_NODES)('on Node %i, `npm start` runs a cluster and keeps the PATH', async (major) => {
  const { options, seen } = await prepare(cloneFor(major), stockNodeFolder(major));
  // Building is the first command of CI. One Node is enough, and the oldest lacks the most.
  if (major === 18) {
    await run('npm', ['run', 'build'], options);
    expect(existsSync(path.join(options.cwd, 'out/main/headless.js'))).toBe(true);
    packagesOfBuild = packagesIn(options.cwd);
  }
  const start = spawn('npm', ['start', '--silent', '--', ...CLUSTER], options);
  const closed = once(start, 'close');
  let errors = '';
  start.stderr.on('data', (text) => (errors += String(text)));
  try {
    await Promise.race([once(start.stdout, 'data'), closed]);
    expect(start.exitCode, errors).toBeNull();
    if (major < 24) expect(packagesIn(options.cwd)).toEqual(expect.arrayContaining(packagesOfBuild));
    await expect.poll(() => existsSync(seen)).toBe(true);
    const [userPath, version, logLevel] = readFileSync(seen, 'utf8').split('\n');
    expect({ userPath, logLevel }).toEqual({ userPath: options.env.PATH, logLevel: '' });
    expect(version).toMatch(`v${major}.`);

    const calculate = async (): Promise<unknown> => {
      const { stdout, stderr } = await run('npm', ['run', '--silent', 'orrery', '--', 'ps', '--json'], options);
      expect(stderr, 'a second command installs and builds nothing').toBe('');
      const { endpoints } = JSON.parse(stdout) as { endpoints: { master: string } };
      const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"payload":"6*7"}' };
      return (await fetch(`${endpoints.master}/submit-task?wait=10s`, request)).json();
    };
    await expect.poll(calculate).toMatchObject({ result: '42' });

    const [example = ''] =
      /^npm run .* run examples.*/m.exec(readFileSync(path.join(options.cwd, 'README.md'), 'utf8')) ?? [];
    await run('sh', ['-c', example], options);
    expect(readFileSync(path.join(options.cwd, 'results.jsonl'), 'utf8')).toMatch(
      /^\{"input":"docs.*"result":\{"words":\d+/,
    );
  } finally {
    start.kill('SIGINT');
    await closed;
  }
  expect(start.exitCode, errors).toBe(0);
});
