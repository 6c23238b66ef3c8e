import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isWindows } from '#containers/shared/platform.ts';
import { findComposeTool, locationFromLabels, locateProject, serviceArguments } from './compose-tool.ts';
import { toolFolders } from '../../shared/tool-folders.ts';

/** These tests fake `docker` with a shell script, which Windows cannot execute. */
const posixTest = test.skipIf(isWindows());

posixTest('a command that is already cancelled does not start Compose', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const trace = path.join(folder, 'up');
  const script = `#!/bin/sh\nif [ "$2" = version ]; then echo 2.0; else : > '${trace}'; fi\n`;
  writeFileSync(path.join(folder, 'docker'), script, { mode: 0o755 });
  const tool = await findComposeTool({ PATH: folder });
  const place = { folder, files: [] };
  const cancelled = tool.run(place, ['up', '-d'], { signal: AbortSignal.abort() });
  await expect(cancelled).rejects.toMatchObject({ code: 'compose-cancelled' });
  expect(existsSync(trace)).toBe(false);
  await tool.run(place, ['up', '-d']);
  expect(existsSync(trace)).toBe(true);
});

posixTest('reads the configuration from Compose, or returns null if Compose is too old', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const responses = {
    newer: 'echo WARN >&2; echo \'{"name": "shop"}\'',
    older: 'echo "no such option: --format"; exit 2',
  };
  const read = async (response: string) => {
    const script = `#!/bin/sh\nif [ "$2" = version ]; then echo 2.0; else ${response}; fi\n`;
    writeFileSync(path.join(folder, 'docker'), script, { mode: 0o755 });
    return (await findComposeTool({ PATH: folder })).config({ folder, files: [] });
  };
  expect(await read(responses.newer)).toEqual({ name: 'shop', services: [] });
  expect(await read(responses.older)).toBeNull();
});

posixTest('passes all of a project’s files to Compose', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'docker'), '#!/bin/sh\necho "$@"\n', { mode: 0o755 });
  const lines: string[] = [];
  const place = { folder, files: ['/a/web.yml', '/a/store.yml'], envFiles: ['/a/prod.env'] };
  await (await findComposeTool({ PATH: folder })).run(place, ['stop'], { onLine: (line) => lines.push(line) });
  expect(lines).toEqual(['compose --env-file /a/prod.env -f /a/web.yml -f /a/store.yml stop']);
});

test('a project uses the files that it was started from, if they still exist', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [web, settings] = [path.join(folder, 'web.yaml'), path.join(folder, 'prod.env')];
  for (const file of [web, settings]) writeFileSync(file, '');
  const found = { folder, files: ['web.yaml'], envFiles: [settings] };
  expect(locationFromLabels(found)).toEqual({ folder, files: [web], envFiles: [settings] });
  // Compose reports `-` for a file read from standard input.
  expect(locationFromLabels({ ...found, files: ['-'] })).toBeNull();
  expect(locationFromLabels({ ...found, folder: path.join(folder, 'gone') })).toBeNull();
});

test('the override file applies even if the default file is named explicitly', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = (name: string) => path.join(folder, name);
  for (const name of ['compose.yaml', 'compose.override.yaml', 'test.yaml']) writeFileSync(file(name), '');
  expect(locateProject(folder)).toEqual({ folder, files: [] });
  expect(locateProject(file('compose.yaml'))).toEqual({ folder, files: [] });
  expect(locateProject(file('test.yaml'))).toEqual({ folder, files: [file('test.yaml')] });
  writeFileSync(file('docker-compose.yml'), '');
  expect(locateProject(file('docker-compose.yml'))).toEqual({ folder, files: [file('docker-compose.yml')] });
});

const refusal = "The Compose file is invalid because:\n'name' does not match any of the regexes";
const denied = 'pull access denied for shop';
const taken = 'driver failed: failed to bind host port for 0.0.0.0:80:172.18.0.2:8080/tcp: address already in use';

posixTest.each([
  ['1.29.2', refusal, 'compose-outdated', {}],
  ['2.26.1', refusal, 'compose-failed', {}],
  ['2.40.3', 'no service selected', 'compose-failed', { reason: expect.stringContaining('COMPOSE_PROFILES') }],
  [
    '2.40.3',
    'The VERSION variable is not set.\ninvalid reference format',
    'compose-failed',
    { reason: 'invalid reference format; not set: VERSION' },
  ],
  ['2.40.3', 'services.db conflicts with imported resource', 'compose-outdated', {}],
  [
    '2.40.3',
    `The TUNING variable is not set.\nError response from daemon: ${denied}`,
    'compose-failed',
    { reason: denied },
  ],
  ['2.40.3', `Error response from daemon: ${taken}`, 'port-taken', { port: 80 }],
])('Compose %s failing with “%s” is reported as %s', async (version, output, code, details) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = `#!/bin/sh\nif [ "$1" = version ]; then echo ${version}; else echo "${output}" >&2; exit 1; fi\n`;
  writeFileSync(path.join(folder, 'docker-compose'), script, { mode: 0o755 });
  const tool = await findComposeTool({ PATH: folder });
  await expect(tool.run({ folder, files: [] }, ['up', '-d'])).rejects.toMatchObject({ code, details });
});

posixTest.each([
  ['2.40.3', 'alone'],
  ['1.29.2', 'docker'],
])('with docker-compose %s beside plugin 2.40.3, Compose is started as: %s', async (version, started) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const answer = (of: string, says: string) =>
    `#!/bin/sh\ncase "$*" in *version*) echo ${of};; *) echo ${says};; esac\n`;
  writeFileSync(path.join(folder, 'docker'), answer('2.40.3', 'docker'), { mode: 0o755 });
  writeFileSync(path.join(folder, 'docker-compose'), answer(version, 'alone'), { mode: 0o755 });
  const lines: string[] = [];
  const tool = await findComposeTool({ PATH: folder });
  await tool.run({ folder, files: [] }, ['stop'], { onLine: (line) => lines.push(line) });
  expect(lines).toEqual([started]);
});

posixTest('a slow Compose is reported as slow, not as absent', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'docker'), '#!/bin/sh\nexec /bin/sleep 60\n', { mode: 0o755 });
  await expect(findComposeTool({ PATH: folder }, 200)).rejects.toMatchObject({
    code: 'compose-slow',
    details: { command: 'docker compose' },
  });
});

test('a folder resolves to its only Compose file, even under another name or in a subfolder', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  expect(() => locateProject(folder)).toThrow(expect.objectContaining({ code: 'project-not-found' }));
  const [dev, first] = [path.join(folder, 'docker-compose-dev.yaml'), path.join(folder, 'first')];
  writeFileSync(dev, '');
  writeFileSync(path.join(folder, 'docker-compose.override.yml'), '');
  expect(locateProject(folder)).toEqual({ folder, files: [dev] });
  mkdirSync(first);
  writeFileSync(path.join(first, 'compose.yaml'), '');
  expect(() => locateProject(folder)).toThrow(
    expect.objectContaining({
      code: 'project-unclear',
      details: { path: folder, places: 'docker-compose-dev.yaml, first' },
    }),
  );
  rmSync(dev);
  expect(locateProject(folder)).toEqual({ folder: first, files: [] });
  writeFileSync(path.join(folder, '.env'), 'TAG=1\nexport COMPOSE_FILE=deploy/web.yaml:deploy/db.yaml\n');
  expect(locateProject(folder)).toEqual({ folder, files: [] });
});

test('COMPOSE_FILE applies only to its own folder, and never overrides an explicit file', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = (...parts: string[]) => path.join(folder, ...parts);
  for (const name of ['mine', 'other']) {
    mkdirSync(file(name));
    writeFileSync(file(name, 'compose.yaml'), '');
  }
  writeFileSync(file('mine', 'dev.yaml'), '');
  const elsewhere = { COMPOSE_FILE: file('other', 'compose.yaml') };
  expect(locateProject(file('mine'), elsewhere)).toEqual({ folder: file('mine'), files: [] });
  const both = { COMPOSE_FILE: ['compose.yaml', 'dev.yaml'].join(path.delimiter) };
  expect(locateProject(file('mine'), both).files).toEqual([file('mine', 'compose.yaml'), file('mine', 'dev.yaml')]);
  expect(locateProject(file('mine', 'dev.yaml'), both).files).toEqual([file('mine', 'dev.yaml')]);
  expect(locateProject(file('mine', 'compose.yaml'), { COMPOSE_FILE: 'dev.yaml' }).files).toEqual([]);
});

posixTest('COMPOSE_FILE is withheld from Compose, because it would override the chosen file', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'docker'), '#!/bin/sh\necho "file: $COMPOSE_FILE, tag: $TAG"\n', { mode: 0o755 });
  const lines: string[] = [];
  const tool = await findComposeTool({ PATH: folder, COMPOSE_FILE: '/other/compose.yaml', TAG: '7' });
  await tool.run({ folder, files: [] }, ['stop'], { onLine: (line) => lines.push(line) });
  expect(lines).toEqual(['file: , tag: 7']);
});

test('a service name that begins with a dash is not parsed as an option', () => {
  expect(serviceArguments(['web', 'db'])).toEqual(['web', 'db']);
  expect(serviceArguments(['web', '--dry-run'])).toEqual(['--', 'web', '--dry-run']);
});

posixTest('finds docker in Docker Desktop’s folder if PATH lacks it', async () => {
  const home = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const bin = path.join(home, '.docker', 'bin');
  mkdirSync(bin, { recursive: true });
  writeFileSync(path.join(bin, 'docker'), '#!/bin/sh\necho "$PATH"\n', { mode: 0o755 });
  const folders = toolFolders('linux', home);
  expect(folders).toContain(bin);
  const lines: string[] = [];
  const tool = await findComposeTool({ PATH: '/nowhere' }, 60_000, [bin]);
  await tool.run({ folder: home, files: [] }, ['stop'], { onLine: (line) => lines.push(line) });
  // Docker's credential helpers are in the same folder, so it must be on PATH.
  expect(lines).toEqual([`/nowhere:${bin}`]);
});

/** Like `docker` before version 25: it does not forward the signal to the plugin that does the work. */
const OLD_DOCKER = `#!/bin/sh
if [ "$2" = version ]; then echo 2.0; exit; fi
trap '' INT
'${process.execPath}' -e '
  process.on("SIGINT", () => { console.log("interrupted"); process.exit(130); });
  setInterval(Date, 1e9);
  console.log("working");
'
`;

posixTest('cancelling reaches the plugin behind docker', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'docker'), OLD_DOCKER, { mode: 0o755 });
  const cancelling = new AbortController();
  const lines: string[] = [];
  const onLine = (line: string) => {
    lines.push(line);
    if (line === 'working') cancelling.abort();
  };
  const tool = await findComposeTool({ PATH: `${folder}:/bin` });
  const running = tool.run({ folder, files: [] }, ['up'], { onLine, signal: cancelling.signal });
  await expect(running).rejects.toMatchObject({ code: 'compose-cancelled' });
  expect(lines).toEqual(['working', 'interrupted']);
});
